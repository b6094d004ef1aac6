package import CarillonPrimitives

/// Remembers which addresses of a host recently worked or failed, and orders them for the next connection. All
/// connections to the host share one book.
package struct AddressBook<Address: Hashable & Sendable>: Sendable {
    /// For how long after a failure an address is sorted behind the others.
    private static var memoryMilliseconds: Int64 { 600_000 }
    /// The size at which `failedAt` is cleared, which bounds memory if DNS keeps returning new addresses.
    private static var addressesMax: Int { 256 }

    /// The address that connected last. It stays first after a lost connection, which need not be its fault.
    private var best: Address?
    private var failedAt: [Address: BootTime] = [:]

    /// Makes an empty book.
    package init() {}

    /// Sorts resolved addresses: the one that connected last, then those without a recent failure in DNS order, then
    /// failed ones, oldest failure first. In the middle group the address families alternate, because a whole family
    /// may be unreachable (RFC 8305 4).
    package func order(_ found: [Address], now: Moment, family: (Address) -> Int32) -> [Address] {
        var taken: Set<Address> = []
        let found = found.filter { taken.insert($0).inserted }
        let others = found.filter { $0 != best }
        let failed = others.filter { hasFailed($0, now) }.sorted {
            failedAt[$0, default: .zero] < failedAt[$1, default: .zero]
        }
        let unknown = others.filter { !hasFailed($0, now) }
        return found.filter { $0 == best } + Self.inTurns(unknown, family) + failed
    }

    private func hasFailed(_ address: Address, _ now: Moment) -> Bool {
        failedAt[address].map { now.boot - $0 < Self.memoryMilliseconds } ?? false
    }

    /// Interleaves the address families (IPv4 and IPv6): the first address of each, then the second of each, and so on.
    private static func inTurns(_ addresses: [Address], _ family: (Address) -> Int32) -> [Address] {
        var counts: [Int32: Int] = [:]
        let turns = addresses.map { address in
            counts[family(address), default: 0] += 1
            return counts[family(address), default: 0]
        }
        return addresses.indices.sorted { (turns[$0], $0) < (turns[$1], $1) }.map { addresses[$0] }
    }

    /// Notes that a connection to the address is ready.
    package mutating func served(_ address: Address) {
        best = address
        failedAt[address] = nil
    }

    /// Notes that connecting failed or took too long. The address that connected last stays first: if all addresses
    /// fail, it is likely to work again once the network recovers.
    package mutating func failed(_ address: Address, now: Moment) {
        if failedAt.count >= Self.addressesMax { failedAt = [:] }
        failedAt[address] = now.boot
    }

    /// Notes that connections to the address open but do not serve requests, so that other addresses go first.
    package mutating func noteNotServing(_ address: Address, now: Moment) {
        if best == address { best = nil }
        failed(address, now: now)
    }
}
