pid_file, awaited, interval, count, *entries = sys.argv[1:]
prepare(entries)

# Before the agent ends: then the old node gives the addresses up, and a busy one is faster than a start of Python.
if not awaited:
    announce()
parent, child = os.getpid(), os.fork()
if child:
    with open(pid_file, "w") as file:
        print(child, file=file)
    os._exit(0)
states = [f"{os.path.dirname(pid_file)}/{agent}-{awaited}.state" for agent in ("ip-route", "rule")]
ends = time.monotonic() + 20
while os.getppid() == parent or awaited and not any(map(os.path.exists, states)) and time.monotonic() < ends:
    time.sleep(0.005)
for number in range(0 if awaited else 1, int(count)):
    time.sleep(min(number, 1) * int(interval) / 1000)
    # The file is empty if /run is full.
    if read(pid_file) not in ("", str(os.getpid())):
        break
    announce()
