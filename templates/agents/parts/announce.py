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
    ip, group = (socket.inet_pton(socket.AF_INET6, text) for text in (address, "ff02::1"))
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

pid_file, awaited, interval, count, *entries = sys.argv[1:]
wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
known = []
for entry in entries:
    place, interface = entry.split("%")
    with contextlib.suppress(OSError):
        known += [(frame, (interface, 0)) for frame in frames(place.split("/")[0], interface)]

def announce():
    for frame, interface in known:
        with contextlib.suppress(OSError):
            wire.sendto(frame, interface)

# Before the agent ends: then the old node gives the addresses up, and a busy one is faster than a start of Python.
if not awaited:
    announce()
parent, child = os.getpid(), os.fork()
if child:
    with open(pid_file, "w") as file:
        print(child, file=file)
    os._exit(0)
states = [f"{os.path.dirname(pid_file)}/{agent}-{awaited}.state" for agent in ("ip-route", "route", "rule")]
ends = time.monotonic() + 20
while os.getppid() == parent or awaited and not any(map(os.path.exists, states)) and time.monotonic() < ends:
    time.sleep(0.005)
for number in range(0 if awaited else 1, int(count)):
    time.sleep(min(number, 1) * int(interval) / 1000)
    # The file is empty if /run is full.
    if read(pid_file) not in ("", str(os.getpid())):
        break
    announce()
