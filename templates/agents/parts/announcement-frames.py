import contextlib, os, socket, struct, sys, time

ARPHRD_ETHER = 1

def read(path):
    with open(path) as file:
        return file.read().strip()

def frames(address, interface):
    wire.bind((interface, 0))
    hardware_type, mac = wire.getsockname()[3:5]
    # InfiniBand and tunnels do not carry Ethernet frames.
    if hardware_type != ARPHRD_ETHER:
        return
    everyone = b"\xff" * 6
    if ":" not in address:
        ip = socket.inet_aton(address)
        for operation in 1, 2:
            arp = struct.pack(">HHHBBH", 0x0806, 1, 0x0800, 6, 4, operation)
            yield everyone + mac + arp + mac + ip + mac + ip
        return
    ip, group = (socket.inet_pton(socket.AF_INET6, one) for one in (address, "ff02::1"))
    # Without its flag hosts would forget a router.
    router = read(f"/proc/sys/net/ipv6/conf/{interface}/forwarding") != "0"
    flags = 0xA0000000 if router else 0x20000000
    target = ip + b"\x02\x01" + mac
    pseudo = ip + group + struct.pack(">IIBBHI", 32, 58, 136, 0, 0, flags) + target
    total = sum(struct.unpack(">36H", pseudo))
    while total >> 16:
        total = (total & 0xFFFF) + (total >> 16)
    header = struct.pack(">HIHBB", 0x86DD, 0x60000000, 32, 58, 255)
    yield b"\x33\x33\0\0\0\1" + mac + header + ip + group + struct.pack(">BBHI", 136, 0, total ^ 0xFFFF, flags) + target

wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
known = []

def prepare(entries):
    for entry in entries:
        place, interface = entry.split("%")
        with contextlib.suppress(OSError):
            known.extend((frame, (interface, 0)) for frame in frames(place.split("/")[0], interface))

def announce():
    for frame, interface in known:
        with contextlib.suppress(OSError):
            wire.sendto(frame, interface)
