internal import CLinux
package import Codes

/// Finds out where a listener for a configured host can bind.
package enum LocalAddresses {
    /// Those IP addresses of `host`, a name or an address, that this machine has. Blocks while it resolves a name.
    /// Throws `resolve-failed`, or `address-missing` if there are none.
    package static func of(_ host: String) throws(Fault) -> [String] {
        let all: [[UInt8]]
        do throws(SystemResolver.Failure) {
            all = try SystemResolver.addresses(of: host)
        } catch {
            throw Fault(.resolveFailed, error.message, at: host)
        }
        let own: [String] = texts(of: all.filter(isOwn))
        guard own.isEmpty else { return own }
        let missing: String = texts(of: all).joined(separator: " or ")
        throw Fault(.addressMissing, "this machine does not have the address \(missing)", at: host)
    }

    /// Whether `host` names a network interface, such as `eth0` or its alias `eth0:1`, to which ZeroMQ can bind.
    package static func isInterface(_ host: String) -> Bool {
        let name: Substring = host.prefix { $0 != ":" }
        return !name.isEmpty && interfaces.contains(String(name))
    }

    /// Whether some interface is a network card, which a container sees only if it shares its host's network.
    package static var hasNetworkCard: Bool { interfaces.contains { access("/sys/class/net/\($0)/device", F_OK) == 0 } }

    private static var interfaces: [String] {
        let table: [UInt8] =
            (try? FileContents("/proc/net/dev", bytesMax: 1 << 20, code: .inputUnreadable))?.bytes ?? []
        return String(decoding: table, as: UTF8.self).split(separator: "\n").dropFirst(2).map { row in
            String(row.drop { $0 == " " }.prefix { $0 != ":" })
        }
    }

    private static func texts(of addresses: [[UInt8]]) -> [String] {
        var seen: Set<String> = []
        return addresses.compactMap(SystemResolver.numericHost).filter { seen.insert($0).inserted }
    }

    /// Failures that say nothing about the address are left for the real listener to report.
    private static func isOwn(_ address: [UInt8]) -> Bool {
        address.withUnsafeBytes { raw in
            let family = Int32(raw.loadUnaligned(as: sa_family_t.self))
            let probe: Int32 = socket(family, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
            guard probe >= 0 else { return crl_errno() != EAFNOSUPPORT }
            defer { close(probe) }
            let pointer: UnsafePointer<sockaddr>? = raw.baseAddress?.assumingMemoryBound(to: sockaddr.self)
            return bind(probe, pointer, socklen_t(raw.count)) == 0
                || crl_errno() != EADDRNOTAVAIL
        }
    }
}
