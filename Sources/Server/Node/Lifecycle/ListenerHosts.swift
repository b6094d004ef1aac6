internal import CLinux
package import CarillonConfiguration
package import Codes
internal import Loops

/// The names and addresses on which a node listens, apart from wildcards and network interfaces.
package struct ListenerHosts {
    /// After this time the node exits with a status that its supervisor retries.
    private static let waitMilliseconds: Int64 = 60_000

    private let endpoints: [Endpoint]

    package init(_ node: NodeSettings) {
        var seen: Set<String> = []
        endpoints = NodeSettings.Listener.allCases.compactMap { Endpoint(node.bound($0)) }.filter {
            !$0.isWildcard && !LocalAddresses.isInterface($0.host) && seen.insert($0.host).inserted
        }
    }

    /// Names that lead only to loopback here, as Debian's /etc/hosts has it for the machine's own name.
    package var warnings: [Fault] {
        endpoints.filter { !$0.isLoopback }.compactMap { endpoint in
            guard let addresses = try? LocalAddresses.of(endpoint.host),
                addresses.allSatisfy({ endpoint.at($0).isLoopback })
            else { return nil }
            let detail: String =
                "the name resolves to \(addresses[0]) here, so other machines cannot connect; listen on * and put "
                + "the name in advertise_host"
            return Fault(.badValue, detail, at: endpoint.description)
        }
    }

    /// Waits for addresses and name servers that appear late at boot. Calls `whenWaiting` once if it has to.
    package func wait(whenWaiting: (Fault) -> Void) throws(Fault) {
        guard let first = obstacle else { return }
        whenWaiting(Fault(first.code, "\(first.detail); waiting up to a minute for it", at: first.place))
        let deadline: Int64 = Clock.bootMilliseconds() + Self.waitMilliseconds
        while let fault = obstacle {
            guard Clock.bootMilliseconds() < deadline else { throw fault }
            poll(nil, 0, 250)
        }
    }

    private var obstacle: Fault? {
        for endpoint in endpoints {
            do throws(Fault) { _ = try LocalAddresses.of(endpoint.host) } catch { return error }
        }
        return nil
    }
}
