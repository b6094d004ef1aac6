internal import CarillonClient
internal import Codes
internal import Wire

/// Adopts the APNs channels of an export under their names. It never creates one.
struct ChannelImporter: Sendable {
    private enum Outcome {
        case adopted, known
        case skipped(Fault)
    }

    /// Refusals that concern one line. Any other stops the import.
    private static let lineCodes: [Code] = [.badField, .malformed, .unknownApp, .producerLimit]

    let client: CarillonProducer
    let isDryRun: Bool

    func add(_ lines: JSONLines) async throws(Refusal) -> ImportResult {
        let tasks: [Task<Result<Outcome, Refusal>, Never>] = (0..<lines.count).map { index in
            Task { await outcome(of: lines[index] ?? []) }
        }
        var result = ImportResult()
        for (index, task) in tasks.enumerated() {
            switch await task.value {
            case .success(let outcome):
                result.lines.accepted += 1
                if case .adopted = outcome { result.lines.created += 1 }
                if case .skipped(let reason) = outcome { result.lines.ignore(line: index + 1, reason) }
            case .failure(let refusal):
                guard Self.lineCodes.contains(refusal.fault.code) else { throw refusal }
                result.lines.refuse(line: index + 1, refusal.fault)
            }
        }
        return result
    }

    private func outcome(of line: [UInt8]) async -> Result<Outcome, Refusal> {
        let record: TransferRecord
        do { record = try TransferRecord(line) } catch { return .failure(Refusal(error.fault)) }
        guard case .channel(let channel) = record else { return .failure(Refusal(Fault(.badField, "not a channel"))) }
        do { return .success(try await add(channel)) } catch { return .failure(error) }
    }

    /// Each ID is made the name's channel in turn, which keeps the earlier ones subscribed.
    private func add(_ channel: TransferRecord.Channel) async throws(Refusal) -> Outcome {
        var ids: [String] = (channel.formerIDs + [channel.channelID]).map { String(decoding: $0, as: UTF8.self) }
        let request = ChannelRequest(action: .show, app: channel.key.app, channel: channel.key.name)
        let known: ChannelDescription? = try await show(request)
        if let current = known?.channelID {
            guard let done = ids.lastIndex(of: current) else {
                let advice = "to serve both, run `carillon channel restore` with --id \(ids[ids.count - 1])"
                throw Refusal(Fault(.badField, "the channel \(request.channel) has the ID \(current) here; \(advice)"))
            }
            ids.removeFirst(done + 1)
        }
        if let known, !known.hasMarks(of: channel), !isDryRun {
            try await send(.create, id: known.channelID, of: channel)
        }
        var action: ChannelRequest.Action = known == nil ? .create : .restore
        for id in ids where !isDryRun {
            do { try await send(action, id: id, of: channel) } catch {
                // Former and automatic channels are deleted in time, perhaps since the export.
                guard error.fault.code == .badField else { throw error }
                if id != ids.last { continue }
                guard request.channel.hasPrefix("auto/") else { throw error }
                let detail: String = "skipped the channel \(request.channel), so its phones get no updates"
                return .skipped(Fault(.badField, "\(detail): \(error.fault.detail)"))
            }
            action = .restore
        }
        return ids.isEmpty ? .known : .adopted
    }

    /// Gives the name an ID and the marks of its line. It counts as adopted only if it did when it was exported.
    private func send(_ action: ChannelRequest.Action, id: String, of channel: TransferRecord.Channel)
        async throws(Refusal)
    {
        var request = ChannelRequest(action: action, app: channel.key.app, channel: channel.key.name, channelID: id)
        request.isImported = !channel.isAdopted
        request.isPermanent = channel.isPermanent && action == .create
        _ = try await client.channel(request)
    }

    /// Nil unless the name has a channel ID here.
    private func show(_ request: ChannelRequest) async throws(Refusal) -> ChannelDescription? {
        do { return try await client.channel(request).channels.first { !$0.channelID.isEmpty } } catch {
            guard error.fault.code == .unknownChannel else { throw error }
            return nil
        }
    }
}

extension ChannelDescription {
    fileprivate func hasMarks(of record: TransferRecord.Channel) -> Bool {
        (isPermanent || !record.isPermanent) && (isAdopted || !record.isAdopted)
    }
}
