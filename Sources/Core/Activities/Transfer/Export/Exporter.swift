import CarillonActivityTypes
package import CarillonCards
import CarillonDelivery
package import CarillonDevices
package import CarillonEvents
import CarillonKeys
import CarillonPrimitives
package import CarillonRows
package import Wire

/// Builds one page of an export. Whatever exists unchanged throughout the export is in it at least once.
///
/// Keys are visited in sorted order, which every owner agrees on. Positions within a key or the registry are valid for
/// one owner only, so after a move that key or the registry is exported again.
package struct Exporter {
    /// The automatic channels by shard.
    private typealias Links = [UInt16: [(shard: UInt16, key: Key, row: ActivityChannelRow)]]

    private struct Item {
        let sortKey: [UInt8]
        var instance: UInt32 = 0
        let sections: (_ instance: UInt32) -> [ExportSection]
    }

    /// The most entries that one page examines. It bounds the work if most yield no record, like the registry's free
    /// slots.
    private static let visitsMax: Int = 50_000

    private let context: OwnerContext
    private let registry: DeviceRegistry
    private let events: EventLayer
    private let cards: CardLayer

    package init(context: OwnerContext, registry: DeviceRegistry, events: EventLayer, cards: CardLayer) {
        self.context = context
        self.registry = registry
        self.events = events
        self.cards = cards
    }

    func page(at cursor: ExportCursor, reading used: inout Set<UInt16>) -> ExportPage {
        let links: Links = links(at: cursor)
        var page = ExportPage(next: cursor)
        var visits = 0
        while page.next.phase != .finished, context.shards.releases(page.next.shard) {
            used.insert(page.next.shard)
            guard writePart(to: &page, epoch: context.shards[page.next.shard].epoch, links, &visits) else {
                return page
            }
            page.next.advance(isLocal: context.shards.releases)
        }
        return page
    }

    /// Writes the rest of the cursor's shard, catalog or registry. Returns false if the page is full before that.
    package func writePart(to page: inout ExportPage, epoch: UInt64, _ visits: inout Int) -> Bool {
        writePart(to: &page, epoch: epoch, links(at: page.next), &visits)
    }

    private func links(at cursor: ExportCursor) -> Links {
        Dictionary(grouping: cursor.phase == .devices ? [] : cards.exporter.links, by: \.shard)
    }

    private func writePart(to page: inout ExportPage, epoch: UInt64, _ links: Links, _ visits: inout Int) -> Bool {
        context.unread.addSkipped(at: page.next, to: &page.skipped)
        // A row of a configured app that could not be loaded is corrupt, and was reported then.
        page.skipped.apps = page.skipped.apps.filter { context.appIndex[$0] == nil }
        let shard = page.next.shard
        let first = page.next.position.item
        let all: [Item] = items(page.next.phase, shard) + (links[shard] ?? []).map { item($0.key, $0.row, shard) }
        let left: [Item] = all.filter { !$0.sortKey.lexicographicallyPrecedes(first) }
        for item in left.sorted(by: { $0.sortKey.lexicographicallyPrecedes($1.sortKey) }) {
            guard write(item, to: &page, epoch: epoch, &visits) else { return false }
        }
        return true
    }

    /// Appends the records of one key, channel or the registry to the page. Returns false if the page is full before
    /// they are complete.
    private func write(_ item: Item, to page: inout ExportPage, epoch: UInt64, _ visits: inout Int) -> Bool {
        var progress: ExportCursor.Position = page.next.position
        defer { page.next.position = progress }
        if progress.item != item.sortKey || progress.epoch != epoch {
            progress = ExportCursor.Position()
            progress.item = item.sortKey
            progress.epoch = epoch
            progress.instance = item.instance
        }
        for section in item.sections(progress.instance) where section.id >= progress.section {
            if section.id > progress.section || section.id == 0 && progress.size == 0 {
                progress.section = section.id
                progress.size = UInt32(clamping: section.count)
                progress.done = 0
            }
            while progress.done < progress.size {
                guard !page.isFull, visits < Self.visitsMax else { return false }
                let index = Int(section.isReadBackward ? progress.size - 1 - progress.done : progress.done)
                if index < section.count, let record = section.record(index) { page.append(record) }
                progress.done += 1
                visits += 1
            }
        }
        return true
    }

    private func items(_ phase: ExportCursor.Phase, _ shard: UInt16) -> [Item] {
        switch phase {
        case .channels:
            return events.keys.channels.entries.map { key, entry in
                Item(sortKey: key.bytes) { _ in [ExportSection(id: 1, count: 1) { _ in TransferRecord(key, entry) }] }
            }
        case .shards:
            return events.keys.states(in: shard).filter { !isOfDeletedChannel($0) }.map { keyState in
                Item(sortKey: [0] + keyState.rowKey, instance: keyState.instance) {
                    sections(of: keyState, instance: $0)
                }
            }
        case .devices, .finished:
            let table = registry.table
            let apps = context.settings.apps
            let devices = ExportSection(id: 1, count: table.slotCount, isReadBackward: false) {
                TransferRecord(deviceAt: $0, in: table, apps: apps)
            }
            return [Item(sortKey: [0]) { _ in [devices] }]
        }
    }

    /// An owner that has missed a deletion keeps the key until its name is used again. The new cluster could not tell
    /// that the state is a former channel's, and would broadcast it on the next.
    private func isOfDeletedChannel(_ keyState: KeyState) -> Bool {
        guard keyState.isChannel else { return false }
        guard let entry = events.keys.channels[keyState.key] else { return keyState.channelOrigin != nil }
        return entry.state == .deleting
    }

    /// The export item of an automatic channel. It sorts after the shard's keys, and is separate because the channel
    /// may outlive its activity.
    private func item(_ channel: Key, _ row: ActivityChannelRow, _ shard: UInt16) -> Item {
        Item(sortKey: [1] + channel.nameBytes) { _ in
            let keyState: KeyState? = events.keys.keyState(stored: row.activity, in: shard)
            return [ExportSection(id: 1, count: 1) { _ in TransferRecord(channel, row, of: keyState) }]
        }
    }

    /// The export sections of one key. Its tokens come before its state, so that an unsent event finds all of them when
    /// it is imported.
    private func sections(of keyState: KeyState, instance: UInt32) -> [ExportSection] {
        let key = keyState.key
        let rest = UInt64(UInt32.max)
        // The tokens that wait for a run follow all instances, because the split has the ID 0.
        let lists: [(UInt64, [Subscriber])] = keyState.subscribers.tokensByInstance.map {
            ($0[0].instance == TokenPlacement.noInstance ? rest : UInt64($0[0].instance ?? 1), $0)
        }
        var sections: [ExportSection] = Dictionary(lists, uniquingKeysWith: +).map { id, list in
            ExportSection(id: id, count: list.count) { index in
                guard let token = list[index] as? TokenEntry else { return nil }
                return record(
                    token.destination, token.row, of: key, isBehind: keyState.current.map(token.lacks) == true)
            }
        }
        if let split = keyState.share?.split {
            sections.append(ExportSection(id: 0, count: 1) { _ in TransferRecord(split, of: key) })
        }
        sections.sort { $0.id < $1.id }
        let refused: [Destination] = events.tokens.quarantine.destinations(of: keyState)
        sections.append(
            ExportSection(id: rest + 1, count: refused.count) { index in
                events.tokens.quarantine[refused[index]].flatMap {
                    record(refused[index], $0.row, of: key, isBehind: false)
                }
            })
        sections.append(ExportSection(id: rest + 2, count: 1) { _ in TransferRecord(stateOf: keyState) })
        return sections + cards.exporter.sections(of: keyState, instance: instance, firstID: rest + 3)
    }

    private func record(_ token: Destination, _ row: TokenRow, of key: Key, isBehind: Bool) -> TransferRecord? {
        guard !registry.hasSignedOut(row.deviceName(app: token.app), since: row.registeredAtMilliseconds) else {
            return nil
        }
        var record = TransferRecord.Token()
        record.key = key
        record.instance = row.instance
        record.digits = token.address
        record.user = row.user
        record.device = row.device
        record.registeredAt = row.registeredAtMilliseconds.milliseconds
        record.quarantine = row.fault?.name ?? ""
        record.isBehind = isBehind
        record.environment = TokenEnvironment(row.environment)
        record.run = row.run
        record.label = row.label.map { TransferRecord.CardLabel(instance: $0.instance, generation: $0.generation) }
        record.isFromPhone = row.source.map { $0 == .phone }
        return .token(record)
    }
}
