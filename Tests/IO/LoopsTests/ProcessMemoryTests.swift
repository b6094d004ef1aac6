import Testing

@testable import Loops

/// The files are those that Linux shows under systemd and in containers.
@Suite struct ProcessMemoryTests {
    private func limit(groups: String, _ files: [String: String]) -> Int? {
        ProcessMemory.groupLimit {
            $0 == "/proc/self/cgroup" ? groups : files[String($0.trimmingPrefix("/sys/fs/cgroup"))]
        }
    }

    @Test func theLowestLimitAboveTheProcessApplies() {
        let files = ["/a/b/memory.max": "max\n", "/a/memory.max": "1000\n", "/memory.max": "2000\n"]
        #expect(limit(groups: "0::/a/b\n", files) == 1000)
        #expect(limit(groups: "0::/\n", files) == 2000)
        #expect(limit(groups: "0::/\n", ["/memory.max": "max\n"]) == nil)
    }

    @Test func aContainerOfVersion1HasItsGroupAtTheRoot() {
        let files = ["/memory/memory.limit_in_bytes": "3000\n"]
        #expect(limit(groups: "5:cpu,cpuacct:/x\n4:memory:/docker/1f\n0::/\n", files) == 3000)
    }

    @Test func memoryHighAndTheMachineAreReadButAreNoLimit() {
        let files: [String: String] = [
            "/proc/self/cgroup": "0::/a/b\n", "/sys/fs/cgroup/a/b/memory.high": "max\n",
            "/sys/fs/cgroup/a/memory.high": "500\n",
            "/proc/meminfo": "MemTotal:    4096 kB\nMemFree:    1 kB\nMemAvailable:    1024 kB\n",
        ]
        #expect(HostMemory { files[$0] } == HostMemory(available: 1 << 20, total: 4 << 20, throttledAbove: 500))
        #expect(ProcessMemory.groupLimit { files[$0] } == nil)
        #expect(HostMemory.current != nil)
    }

    @Test func thisProcessIsWithinItsLimit() throws {
        #expect((1 << 20..<ProcessMemory.limit).contains(try #require(ProcessMemory.resident)))
    }
}
