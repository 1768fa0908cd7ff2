data: /tmp/rides/rides.xlsx
drop: fare
label: zone
listen: 127.0.0.1:5741
model: linear
name: ana
