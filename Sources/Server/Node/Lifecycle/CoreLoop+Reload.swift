internal import APNs
internal import Codes
internal import Configuration
internal import Gateway
internal import Loops
internal import Telemetry

/// Reloads the configuration while the node runs. Apps, rights, limits, schemas and provider keys take effect at once.
/// A reload applies either completely or not at all.
extension CoreLoop {
    /// A configuration that was read and found consistent.
    private struct Reading: Sendable {
        /// How many apps the node had when the reading began.
        let appsBefore: Int
        let change: SettingsChange
        let schemas: AppSchemas
        let keys: APNsService.Keys
        let appFiles: StartFiles
    }

    /// Reads the files and applies them, unless this is a trial. Reading may be slow, so it runs off the core's thread.
    nonisolated func reload(isTrial: Bool) async -> ReloadReport {
        let (number, running, filesBefore) = await beginReading()
        var report = ReloadReport(isTrial: isTrial)
        let reading = read(running, filesBefore, &report)
        // Faults are remembered even after a trial, because the node could not restart with this file.
        guard !isTrial || reading == nil else { return report }
        if await finishReading(number, reading, report) { return report }
        return await reload(isTrial: isTrial)
    }

    private func beginReading() -> (number: UInt64, settings: Settings, files: StartFiles) {
        configuration.readingsBegun += 1
        return (configuration.readingsBegun, settings, appFiles)
    }

    private nonisolated func read(_ running: Settings, _ filesBefore: StartFiles, _ report: inout ReloadReport)
        -> Reading?
    {
        switch readSettings() {
        case .failure(let problems):
            (report.faults, report.warnings) = (problems.faults, problems.warnings)
            return nil
        case .success(let loaded):
            report.warnings = loaded.warnings
            report.faults = AppSchemas.faults(loaded.settings)
            let change = SettingsChange(from: running, to: loaded.settings, node: nodeName)
            let heldKeys = change.moving.map { "app.\($0.name).key_file" }
            let filesNow = StartFiles(appsOf: change.settings).keeping(heldKeys, of: filesBefore)
            let replaced = filesBefore.changed().filter { !change.changed.contains($0) }
            let files = startFiles.changed() + replaced.filter(heldKeys.contains)
            report.changed = change.changed + replaced.filter { !heldKeys.contains($0) }
            report.waiting = change.waiting + files.filter { !change.waiting.contains($0) }
            do throws(Fault) {
                let keys = try readKeys(change)
                guard report.isTaken else { return nil }
                return Reading(
                    appsBefore: running.apps.count, change: change, schemas: try AppSchemas(change.settings),
                    keys: keys, appFiles: filesNow
                )
            } catch {
                report.faults.append(error)
                return nil
            }
        }
    }

    /// An app that moves to another environment keeps its loaded key, because its file may hold the next one.
    private nonisolated func readKeys(_ change: SettingsChange) throws(Fault) -> APNsService.Keys {
        // The keys that wait are checked all the same, because the node could not restart without them.
        for app in change.moving { _ = try ProviderKey.load(for: APNsApp(app, change.settings)) }
        let kept = change.moving.compactMap { app in change.settings.apps.firstIndex { $0.name == app.name } }
        return try apns.readKeys(APNsSettings(change.settings).apps, keeping: Set(kept))
    }

    /// Returns false when the files must be read again, because another reload has numbered new apps meanwhile.
    private func finishReading(_ number: UInt64, _ reading: Reading?, _ report: ReloadReport) -> Bool {
        guard number > configuration.readingTaken else { return true }
        if let reading, reading.appsBefore != settings.apps.count { return false }
        configuration.readingTaken = number
        shelf.clear()
        let now = Clock.wallMilliseconds()
        guard let reading else {
            configuration.refusal = (now, report.faults)
            for fault in report.faults {
                log.error("configuration refused", ["code": .string(fault.code.id), "error": .text(fault)])
            }
            return true
        }
        use(reading.change.settings, reading.schemas, reading.keys)
        // Nodes may differ for a while after this time, so a reload that finds nothing new must not prolong that.
        if !report.changed.isEmpty || report.waiting != configuration.waiting { configuration.sinceMilliseconds = now }
        configuration.refusal = nil
        appFiles = reading.appFiles
        configuration.waiting = report.waiting
        for warning in report.warnings {
            log.warning("configuration", ["code": .string(warning.code.id), "text": .text(warning)])
        }
        log.notice(
            "configuration reloaded",
            [
                "changed": .string(report.changed.joined(separator: ", ")),
                "needs_restart": .string(report.waiting.joined(separator: ", ")),
            ])
        return true
    }

    /// Reloads for SIGHUP, and writes the result to the audit log.
    nonisolated func reloadBySignal() async -> ReloadReport {
        let report = await reload(isTrial: false)
        audit.reloadBySignal(refusal: report.faults.first?.code.slug)
        return report
    }

    /// Reloads at an admin's request, and answers with the report.
    func reload(for origin: UInt64, isTrial: Bool) {
        Task.detached(executorPreference: reloads) { [self] in
            let report = await reload(isTrial: isTrial)
            await tell(report, origin)
        }
    }

    private func tell(_ report: ReloadReport, _ origin: UInt64) {
        gateway.finish(
            origin, document: report.document(node: nodeName),
            refusal: report.isTaken ? nil : report.faults.first?.code.slug)
        carryOutGateway(now: moment())
    }
}
