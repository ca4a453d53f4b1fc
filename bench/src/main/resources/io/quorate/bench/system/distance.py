"""Puts a round trip between three servers on one machine, and then becomes a command.

    unshare --net --mount python3 distance.py MILLISECONDS COMMAND...

Server N runs under `nsenter --net=/run/netns/nN`, and has the address 10.77.0.N. A relay delays the packets between servers, so the kernel
needs no netem. The command reaches each server directly, like a client beside the leader. Everything ends with the command.
"""

import collections
import fcntl
import os
import select
import struct
import subprocess
import sys
import time

SERVERS = (1, 2, 3)
CLIENT = "10.77.0.254"
MAX_WAITING = 50_000
TUNSETIFF = 0x400454CA
TUN_WITHOUT_HEADER = 0x1001


def ip(arguments):
    subprocess.run(["ip", *arguments.split()], check=True)


def add_server(server):
    """Creates a server's namespace, and returns the device that gives and takes its packets for other servers."""
    space, address = f"n{server}", f"10.77.0.{server}"
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", b"peers", TUN_WITHOUT_HEADER))
    ip(f"netns add {space}")
    ip(f"link set peers netns {space}")
    ip(f"link add name server{server} type veth peer name client netns {space}")
    ip(f"link set server{server} up")
    ip(f"route add {address} dev server{server} src {CLIENT}")
    ip(f"-n {space} address add {address}/24 dev peers")
    ip(f"-n {space} link set peers mtu 9000 txqueuelen 10000 up")
    ip(f"-n {space} link set client up")
    ip(f"-n {space} link set lo up")
    ip(f"-n {space} route add {CLIENT} dev client src {address}")
    return device


def relay(devices, delay, lifeline):
    """Delivers each IPv4 packet after the delay, until the lifeline is closed. A full queue drops packets, as a router does."""
    waiting = collections.deque()
    sources = [lifeline, *devices.values()]
    while True:
        timeout = max(0, waiting[0][0] - time.monotonic()) if waiting else None
        for source in select.select(sources, [], [], timeout)[0]:
            if source == lifeline:
                return
            packet = os.read(source, 65536)
            if packet[0] >> 4 == 4 and packet[19] in devices and len(waiting) < MAX_WAITING:
                waiting.append((time.monotonic() + delay, devices[packet[19]], packet))
        while waiting and waiting[0][0] <= time.monotonic():
            os.write(*waiting.popleft()[1:])


def main(milliseconds, *command):
    for kind in ("net", "mnt"):
        if os.readlink(f"/proc/self/ns/{kind}") == os.readlink(f"/proc/{os.getppid()}/ns/{kind}"):
            sys.exit("distance.py changes its network, so run it under 'unshare --net --mount'")
    os.makedirs("/run/netns", exist_ok=True)
    subprocess.run(["mount", "-t", "tmpfs", "none", "/run/netns"], check=True)
    ip("link set lo up")
    ip(f"address add {CLIENT}/32 dev lo")
    devices = {server: add_server(server) for server in SERVERS}
    lifeline, held = os.pipe()
    if os.fork() == 0:
        for descriptor in (0, 1, 2, held):
            os.close(descriptor)
        os.nice(-10)  # A network does not wait for the servers' processors.
        relay(devices, float(milliseconds) / 2000, lifeline)
        return
    os.set_inheritable(held, True)
    os.execvp(command[0], command)


main(*sys.argv[1:])
