data: /tmp/parcels/parcels.csv
drop: price
label: depot
listen: 127.0.0.1:5741
name: ana
