import Delivery
import Wire

/// Builds one page of an export. Whatever exists unchanged throughout the export is in it at least once.
///
/// Keys are visited in sorted order, which every owner agrees on. Positions within a key or the registry hold for one
/// owner only, so after a move that key or the registry is exported again.
struct Exporter {
    /// A list that may span many pages. `record` returns nil for an entry that is left out.
    private struct Section {
        let id: UInt64
        let count: Int
        /// Lists that fill a gap with their last entry are read from the end, so that no entry is missed.
        var isReadBackward: Bool = true
        let record: (Int) -> TransferRecord?
    }

    private struct Item {
        let sortKey: [UInt8]
        var instance: UInt32 = 0
        let sections: (_ instance: UInt32) -> [Section]
    }

    /// Bounds a page whose entries are mostly left out, such as the free slots of the registry.
    private static let visitsMax: Int = 50_000

    private let core: OwnerCore
    private let registry: DeviceRegistry
    private let links: [UInt16: [(shard: UInt16, key: Key, row: ActivityChannelRow)]]

    init(_ core: OwnerCore, registry: DeviceRegistry, at cursor: ExportCursor) {
        (self.core, self.registry) = (core, registry)
        links = Dictionary(grouping: cursor.phase == .devices ? [] : core.starts.channels.rows, by: \.shard)
    }

    func page(at cursor: ExportCursor, reading shards: inout Set<UInt16>) -> ExportPage {
        var (page, visits) = (ExportPage(next: cursor), 0)
        while page.next.phase != .finished, core.shards.releases(page.next.shard) {
            shards.insert(page.next.shard)
            guard writePart(to: &page, epoch: core.shards[page.next.shard].epoch, &visits) else { return page }
            page.next.advance(isLocal: core.shards.releases)
        }
        return page
    }

    /// Writes the rest of the cursor's shard, catalog or registry. Returns false if the page is full before that.
    func writePart(to page: inout ExportPage, epoch: UInt64, _ visits: inout Int) -> Bool {
        let (shard, first) = (page.next.shard, page.next.position.item)
        let all: [Item] = items(page.next.phase, shard) + (links[shard] ?? []).map { item($0.key, $0.row, shard) }
        let left: [Item] = all.filter { !$0.sortKey.lexicographicallyPrecedes(first) }
        for item in left.sorted(by: { $0.sortKey.lexicographicallyPrecedes($1.sortKey) }) {
            guard write(item, to: &page, epoch: epoch, &visits) else { return false }
        }
        return true
    }

    /// Returns false if the page is full before the item is complete.
    private func write(_ item: Item, to page: inout ExportPage, epoch: UInt64, _ visits: inout Int) -> Bool {
        var place: ExportCursor.Position = page.next.position
        defer { page.next.position = place }
        if place.item != item.sortKey || place.epoch != epoch {
            place = ExportCursor.Position()
            (place.item, place.epoch, place.instance) = (item.sortKey, epoch, item.instance)
        }
        for section in item.sections(place.instance) where section.id >= place.section {
            if section.id > place.section {
                (place.section, place.size, place.done) = (section.id, UInt32(clamping: section.count), 0)
            }
            while place.done < place.size {
                guard !page.isFull, visits < Self.visitsMax else { return false }
                let index = Int(section.isReadBackward ? place.size - 1 - place.done : place.done)
                if index < section.count, let record = section.record(index) { page.append(record) }
                place.done += 1
                visits += 1
            }
        }
        return true
    }

    private func items(_ phase: ExportCursor.Phase, _ shard: UInt16) -> [Item] {
        switch phase {
        case .channels:
            return core.keys.channels.entries.map { key, entry in
                Item(sortKey: key.bytes) { _ in [Section(id: 1, count: 1) { _ in TransferRecord(key, entry) }] }
            }
        case .shards:
            return core.shards[shard].names.map { name in
                Item(sortKey: [0] + name.rowKey, instance: name.instance) { sections(of: name, instance: $0) }
            }
        case .devices, .finished:
            let (table, apps) = (registry.table, core.context.settings.apps)
            let devices = Section(id: 1, count: table.slotCount, isReadBackward: false) {
                TransferRecord(deviceAt: $0, in: table, apps: apps)
            }
            return [Item(sortKey: [0]) { _ in [devices] }]
        }
    }

    /// Automatic channels come after the shard's keys, because they may outlive their activities.
    private func item(_ channel: Key, _ row: ActivityChannelRow, _ shard: UInt16) -> Item {
        Item(sortKey: [1] + channel.nameBytes) { _ in
            let name: Name? = core.keys.name(stored: row.activity, in: shard)
            return [Section(id: 1, count: 1) { _ in TransferRecord(channel, row, of: name) }]
        }
    }

    /// Tokens come first, so that an unsent event finds all of them when it is imported.
    private func sections(of name: Name, instance: UInt32) -> [Section] {
        let (key, tokens, rest) = (name.key, core.tokens, UInt64(UInt32.max))
        var sections: [Section] = name.followers.tokensByInstance.map { list in
            Section(id: UInt64(list[0].instance ?? 1), count: list.count) { index in
                guard let token = list[index] as? TokenEntry else { return nil }
                return record(token.destination, token.row, of: key, isBehind: name.current.map(token.lacks) == true)
            }
        }
        sections.sort { $0.id < $1.id }
        let refused: [Destination] = tokens.quarantine.destinations(of: name)
        sections.append(
            Section(id: rest + 1, count: refused.count) { index in
                tokens.quarantine[refused[index]].flatMap { record(refused[index], $0.row, of: key, isBehind: false) }
            })
        sections.append(Section(id: rest + 2, count: 1) { _ in TransferRecord(stateOf: name) })
        guard let plan = core.starts.records[name], plan.instance == instance else { return sections }
        return sections + [
            Section(id: rest + 3, count: 1) { _ in plan.anchor.map { TransferRecord($0) } },
            Section(id: rest + 4, count: plan.requests.count) { index in
                let request: StartRequest = plan.requests.entry(at: index).value
                return request === plan.anchor ? nil : TransferRecord(request)
            },
            Section(id: rest + 5, count: plan.ledger.count, isReadBackward: false) {
                TransferRecord(startAt: $0, in: plan, of: key)
            },
        ]
    }

    private func record(_ token: Destination, _ row: TokenRow, of key: Key, isBehind: Bool) -> TransferRecord? {
        guard !registry.hasSignedOut(row.deviceName(app: token.app), since: row.registeredAtMilliseconds) else {
            return nil
        }
        var record = TransferRecord.Token()
        (record.key, record.instance, record.digits) = (key, row.instance, token.address)
        (record.user, record.device, record.registeredAt) = (row.user, row.device, row.registeredAtMilliseconds)
        (record.quarantine, record.isBehind) = (row.fault?.name ?? "", isBehind)
        record.environment = TokenEnvironment(row.environment)
        return .token(record)
    }
}

extension DeviceRegistry {
    func hasSignedOut(_ device: DeviceName, since time: Int64) -> Bool {
        signOuts.covering(device)?.stopsUpTo ?? .min >= time || wasErased(device, since: time)
    }

    func wasErased(_ device: DeviceName, since time: Int64) -> Bool {
        erasures.count > 0 && erasureTime(of: device) ?? .min >= time
    }
}
