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

    /// As on ECS, where the task has the limit and its container has none.
    @Test func aParentThatAContainerCannotSeeLimitsItInVersion1() {
        let files = [
            "/memory/memory.limit_in_bytes": "9223372036854771712\n",
            "/memory/memory.stat": "rss 7\nhierarchical_memory_limit 4000\nhierarchical_memsw_limit 8000\n",
        ]
        #expect(limit(groups: "4:memory:/ecs/task/1f\n", files) == 4000)
    }

    private func shared(groups: String, _ files: [String: String]) -> GroupMemory? {
        GroupMemory.tightest {
            $0 == "/proc/self/cgroup" ? groups : files[String($0.trimmingPrefix("/sys/fs/cgroup"))]
        }
    }

    @Test func theGroupWithTheLeastFreeMemoryCountsWithoutItsPageCache() {
        let version2 = [
            "/a/b/memory.max": "1000\n", "/a/b/memory.stat": "anon 100\nfile 800\n",
            "/a/memory.max": "2000\n", "/a/memory.stat": "anon 1500\nanon_thp 900\nfile 400\nshmem 20\n",
        ]
        #expect(shared(groups: "0::/a/b\n", version2) == GroupMemory(used: 1520, limit: 2000))
        func version1(limit: Int) -> GroupMemory? {
            let statistics = "rss 1\nhierarchical_memory_limit \(limit)\ntotal_cache 900\ntotal_rss 70\n"
            return shared(groups: "4:memory:/docker/1f\n", ["/memory/memory.stat": statistics])
        }
        #expect(version1(limit: 1000) == GroupMemory(used: 70, limit: 1000))
        #expect(version1(limit: 9_223_372_036_854_771_712) == nil)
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
