import CarillonActivityTypes
import CarillonCluster
import CarillonCoordination
import CarillonCoreTypes
import CarillonDelivery
import CarillonPrimitives
import Codes
import Wire

/// Translates one request of an export or import into an input for the core, and the core's reply into its response.
final class TransferCall {
    private let request: TransferRequest
    private let node: String
    /// The apps that another member has, and this node lacks.
    private let missingApps: [String]
    private let pausedApps: [String]
    /// The import lines that were not passed to the core, because they are invalid or belong to another node.
    private var withheld = ImportResult()

    init(_ request: TransferRequest, node: String, missingApps: [String], pausedApps: [String]) {
        self.request = request
        self.node = node
        self.missingApps = missingApps
        self.pausedApps = pausedApps
    }

    var isReadOnly: Bool { request.lines == nil }

    /// Builds the core's operation. An import keeps only the records whose key `isLocal`. Call it once, on the owner.
    func operation(isLocal: (Key?) -> Bool) -> TransferInput.Operation {
        switch request {
        case .export(let cursor, _, _): return .export(cursor)
        case .restore(let lines, let options):
            var records: [(line: Int, record: TransferRecord)] = []
            for line in 1...lines.count {
                do throws(WireFault) {
                    let record = try TransferRecord(lines[line - 1] ?? [])
                    if !isLocal(record.key) {
                        withheld.remaining.append(line)
                    } else if let app = missingApp(of: record) {
                        withheld.lines.refuse(line: line, Fault(missingApp: app, on: node))
                    } else {
                        records.append((line, record))
                    }
                } catch {
                    withheld.lines.refuse(line: line, error.fault)
                }
            }
            return .restore(records, options)
        }
    }

    private func missingApp(of record: TransferRecord) -> String? {
        missingApps.first { app in
            if case .device(let device) = record { device.app == app } else { record.key?.app == app }
        }
    }

    func response(to response: TransferResponse, sequence: Int64) -> GatewayMessage {
        switch response {
        case .page(var page):
            if let fault = page.skipped.refusal(node: node, missingApps: missingApps) {
                return .nack(Nack(fault.code, sequence: sequence, detail: fault.detail))
            }
            if case .export(_, namesLeftovers: false, _) = request { page.skipped = SkippedRows() }
            if case .export(_, _, namesPauses: true) = request { page.pausedApps = pausedApps }
            return .devices(sequence: sequence, document: page.document)
        case .restored(var result):
            result.remaining += withheld.remaining
            for error in withheld.lines.errors { result.lines.refuse(line: error.line, error.fault) }
            return result.response(sequence: sequence)
        }
    }
}

extension Gateway {
    mutating func carry(
        _ transfer: TransferRequest, in request: DeviceRequest, _ call: Call, _ core: NodeCore, now: Moment
    ) {
        let state = TransferCall(
            transfer, node: settings.node, missingApps: core.missingApps,
            pausedApps: core.state.appPauses.filter(\.isPaused).map(\.app))
        let shard: UInt16 = transfer.shard(by: core.shard)
        let way: Routing =
            if case .export(let cursor, _, _) = transfer { core.routeExport(at: cursor, now: now) } else {
                core.route(shard: shard, now: now)
            }
        direct(.devices(request), .transfer(state), call, way, core, now: now) { origin in
            let operation = state.operation { key in
                let other: UInt16 = key.flatMap(core.shard) ?? Shard.registry
                return other == shard || core.route(shard: other, now: now) == .here
            }
            return .request(.transfer(TransferInput(origin: origin, shard: shard, operation)))
        }
    }

    /// Refuses an export or import unless the caller is an admin of all apps, because it covers all their data.
    func refusal(ofTransferBy user: String, sequence: Int64) -> Nack? {
        settings.apps.first { !settings.access.allows(user: user, role: .admin, app: $0, name: []) }.map { app in
            let detail = "Export and import need an admin of all apps: add \(app) to `apps` in [admin.\(user)]"
            return Nack(.notAllowed, sequence: sequence, detail: detail, field: "app")
        }
    }
}
