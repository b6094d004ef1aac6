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

    @Test func thisProcessIsWithinItsLimit() throws {
        #expect((1 << 20..<ProcessMemory.limit).contains(try #require(ProcessMemory.resident)))
    }
}
