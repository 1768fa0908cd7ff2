data: /tmp/tea/cups
listen: 127.0.0.1:5743
model: linear
name: cy
