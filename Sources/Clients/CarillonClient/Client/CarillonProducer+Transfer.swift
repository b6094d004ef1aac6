package import Wire

/// The requests of `carillon export` and `carillon import`.
extension CarillonProducer {
    package func exportPage(at cursor: ExportCursor) async throws(Refusal) -> ExportPage {
        let response: GatewayMessage = try await transfer(.export(cursor, namesLeftovers: true, namesPauses: true))
        guard case .devices(_, let document) = response, let page = ExportPage(document: document) else {
            throw unexpected(response)
        }
        return page
    }

    package func restore(_ lines: JSONLines, _ options: ImportOptions) async throws(Refusal) -> ImportResult {
        let response: GatewayMessage = try await transfer(.restore(lines, options))
        guard let result = ImportResult(response), result.remaining.allSatisfy({ $0 > 0 && $0 <= lines.count }) else {
            throw unexpected(response)
        }
        return result
    }

    private func transfer(_ request: TransferRequest) async throws(Refusal) -> GatewayMessage {
        try await ask { .devices(DeviceRequest(sequence: $0, app: "*", .transfer(request))) }
    }
}
