internal import CLinux
package import Codes
package import Loops

/// Starts, stops, pauses and clones node processes. Methods default to the first node.
extension LocalCluster {
    /// Starts a node; it is ready when a client gets an answer.
    package func startNode(_ name: String = node) throws(Fault) {
        let index = index(name)
        nodes[index].process = try start(
            ["node", "--config", configuration, "--name", name, "--end-with-parent"], at: nodes[index].place,
            log: nodes[index].log)
    }

    /// Sets a `CARILLON_SECTION_KEY` variable for the next starts of one node.
    package func set(_ variable: String, to value: String, for name: String) {
        nodes[index(name)].place.variables[variable] = value
    }

    /// Starts all nodes, or those that are named.
    package func startNodes(_ names: [String]? = nil) throws(Fault) {
        for name in names ?? nodes.map(\.name) { try startNode(name) }
    }

    /// Ends a node with SIGKILL and waits for its end; harmless when it does not run.
    package func killNode(_ name: String = node) {
        let index = index(name)
        nodes[index].process?.kill(SIGKILL)
        _ = nodes[index].process?.wait()
        nodes[index].process = nil
    }

    /// Kills several nodes at once: all get the signal before the first is waited for.
    package func killNodes(_ names: [String]? = nil) {
        let names = names ?? nodes.map(\.name)
        for name in names { node(name).process?.kill(SIGKILL) }
        for name in names { killNode(name) }
    }

    /// Sends a node SIGTERM, and SIGKILL after 20 s. Returns how the process ended.
    @discardableResult
    package func endNode(_ name: String = node) -> ChildProcess.Ending? {
        let index = index(name)
        defer { nodes[index].process = nil }
        return nodes[index].process?.end(withinMilliseconds: 20_000)
    }

    /// How a node ended by itself; nil while it runs or when there is none.
    package func nodeEnding(_ name: String = node) -> ChildProcess.Ending? {
        let index = index(name)
        guard let ending = nodes[index].process?.poll() else { return nil }
        nodes[index].process = nil
        return ending
    }

    /// Freezes a node with SIGSTOP. Its sockets stay open, but it does not answer.
    package func pauseNode(_ name: String = node) { node(name).process?.kill(SIGSTOP) }

    /// Lets a frozen node go on.
    package func resumeNode(_ name: String = node) { node(name).process?.kill(SIGCONT) }

    /// Starts a second process of a node that runs, from a copy of its disk and with ports of its own, as when its
    /// machine was cloned. Returns where its control plane listens.
    package func cloneNode(_ name: String) throws(Fault) -> String {
        let original = node(name)
        let place = directory + "/clone"
        var clone = Node(index(name) + 1, original.place, ports: try FreePorts.choose(5)[...], directory: place)
        try TemporaryDirectory.makeAll(place + "/data")
        original.process?.kill(SIGSTOP)
        let copy = try start(
            ["-a", original.dataDirectory, place + "/data"], program: "/bin/cp", at: Place(), log: clone.log)
        _ = copy.wait()
        original.process?.kill(SIGCONT)
        var other = original.place
        other.variables.merge(clone.variables) { $1 }
        other.variables["CARILLON_NODE_\(name.uppercased())_DATA_DIR"] = clone.dataDirectory
        clone.process = try start(
            ["node", "--config", configuration, "--name", name, "--end-with-parent"], at: other, log: clone.log)
        clones.append(clone)
        return clone.control
    }

    /// The logs of all clones.
    package var cloneLogs: [String] { clones.map(\.log) }

    /// Ends all clones.
    package func endClones() {
        for clone in clones { _ = clone.process?.end(withinMilliseconds: 20_000) }
        clones = []
    }

    /// Asks a node to leave the cluster for good (SIGUSR1) and waits for it to exit. Returns how the process ended, or
    /// nil if it still runs after a minute.
    package func leaveNode(_ name: String) -> ChildProcess.Ending? {
        node(name).process?.kill(SIGUSR1)
        let deadline = Clock.bootMilliseconds() + 60_000
        while Clock.bootMilliseconds() < deadline {
            if let ending = nodeEnding(name) { return ending }
            poll(nil, 0, 20)
        }
        return nil
    }

    /// Removes the database of a node that does not run; the next start makes it a new node of the same name.
    package func wipeNode(_ name: String = node) {
        precondition(node(name).process == nil, "the node runs")
        TemporaryDirectory.remove(node(name).dataDirectory)
    }

    /// The first node's process ID; nil before it is started and after it is reaped.
    package var nodeProcess: Int32? { nodes[0].processID }
    /// Path of the first node's log.
    package var nodeLog: String { nodes[0].log }
    /// Where producers connect to the first node.
    package var endpoint: String { nodes[0].producers }
}
