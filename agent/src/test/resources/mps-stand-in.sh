#!/bin/sh
# Stands in for nvidia-cuda-mps-control, with the commands, states and refusals of NVIDIA's manual.
# Its state is in the folder of the pipes:
#   control     the daemon runs
#   client.PID  that process is connected
#   fault       a client had a fatal GPU error; the state FAULT lasts while clients remain
# `terminated` beside this program lists the clients that were alive at their terminate_client.
record=${0%/*}/terminated
server=4200000
cd "$CUDA_MPS_PIPE_DIRECTORY" || exit 1
if [ "$1" = -d ]; then
  [ ! -e control ] || { echo 'An instance of this daemon is already running'; exit 1; }
  exec touch control
fi
[ -e control ] || { echo 'Cannot find MPS control daemon process'; exit 1; }

clients() {
  for file in client.*; do
    grep -qs '^State:.[^ZX]' "/proc/${file#client.}/status" && echo "${file#client.}"
  done
}

while read -r command pid client; do
  case $command:$pid in
    get_server_list:) [ -z "$(clients)" ] || echo "$server" ;;
    "get_client_list:$server") clients ;;
    "get_server_status:$server") if [ -e fault ]; then echo FAULT; else echo ACTIVE; fi ;;
    "terminate_client:$server")
      if clients | grep -qx "$client"; then
        rm "client.$client"
        echo "$client" >>"$record"
        echo 0
      else
        echo 'Invalid process'
      fi ;;
    get_client_list:* | get_server_status:* | terminate_client:*) echo 'Server not found' ;;
    quit:) rm -f control fault client.* ;;
    *) echo 'Invalid command' ;;
  esac
done
exit 0
