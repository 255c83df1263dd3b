cluster: {nodes: 4, gpus: 8, racks: 2}
#> 0 partition part !hostname=node-00003 4 2
#> 197 pause part 300
#> 254 submit b0 run: x; labels: {stoker/partition: part}
#> 1836 upgrade-from 17
