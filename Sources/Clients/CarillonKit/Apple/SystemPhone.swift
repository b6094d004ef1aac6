#if canImport(ActivityKit) && !os(macOS) && !targetEnvironment(macCatalyst)
    import ActivityKit
    import Foundation
    import UIKit

    /// The real phone. It avoids `UIApplication`, because the widget extension links this library too.
    @available(iOS 16.2, *)
    @MainActor final class SystemPhone: Phone {
        private let authorization = ActivityAuthorizationInfo()
        private let environment: PushEnvironment
        private var hasBeenActive: Bool = false

        init() {
            #if targetEnvironment(simulator)
                environment = .sandbox
            #else
                let profile = Bundle.main.url(forResource: "embedded", withExtension: "mobileprovision")
                environment = PushEnvironment(provisioningProfile: profile.flatMap { try? Data(contentsOf: $0) })
            #endif
        }

        var now: Date { Date() }

        var identifier: String? { UIDevice.current.identifierForVendor?.uuidString }

        var appBuild: String? {
            ["CFBundleShortVersionString", "CFBundleVersion"]
                .compactMap { Bundle.main.object(forInfoDictionaryKey: $0) as? String }.joined(separator: " ")
        }

        var settings: PhoneSettings {
            let version = ProcessInfo.processInfo.operatingSystemVersion
            return PhoneSettings(
                osVersion: "\(version.majorVersion).\(version.minorVersion).\(version.patchVersion)",
                language: Locale.preferredLanguages.first, environment: environment,
                activitiesEnabled: authorization.areActivitiesEnabled,
                frequentUpdates: authorization.frequentPushesEnabled)
        }

        func observe(foreground: @escaping @MainActor () -> Void, settings: @escaping @MainActor () -> Void) {
            let name = Notification.Name("UIApplicationWillEnterForegroundNotification")
            _ = NotificationCenter.default.addObserver(forName: name, object: nil, queue: nil) { _ in
                Task { await foreground() }
            }
            // An app without scenes gets only this notification when its user launches it.
            let active = Notification.Name("UIApplicationDidBecomeActiveNotification")
            _ = NotificationCenter.default.addObserver(forName: active, object: nil, queue: nil) { _ in
                Task { @MainActor in
                    if !self.hasBeenActive { foreground() }
                    self.hasBeenActive = true
                }
            }
            Task.detached {
                let authorization = ActivityAuthorizationInfo()
                for await _ in authorization.activityEnablementUpdates { await settings() }
            }
            Task.detached {
                let authorization = ActivityAuthorizationInfo()
                for await _ in authorization.frequentPushEnablementUpdates { await settings() }
            }
        }

        func after(_ seconds: TimeInterval, _ action: @escaping @MainActor () -> Void) {
            Task {
                // `sleep(for:)` can abort an optimized app: https://github.com/swiftlang/swift/issues/86204
                try? await Task.sleep(nanoseconds: UInt64(max(0, seconds) * 1e9))
                action()
            }
        }

        func beginBackgroundTask() -> @MainActor () -> Void {
            // The task lasts until its block returns. On expiry, iOS calls the block again on another thread.
            let finished = DispatchSemaphore(value: 0)
            ProcessInfo.processInfo.performExpiringActivity(withReason: "CarillonKit") { @Sendable isExpired in
                if isExpired { finished.signal() } else { finished.wait() }
            }
            return { finished.signal() }
        }

        /// Asks iOS to leave the directory out of backups. `RestoreCheck` handles a file that is restored anyway.
        static func prepareStateFile() -> URL {
            var directory = URL.applicationSupportDirectory.appendingPathComponent("CarillonKit")
            var values = URLResourceValues()
            values.isExcludedFromBackup = true
            do {
                try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
                try directory.setResourceValues(values)
            } catch {
                log(error)
            }
            return directory.appendingPathComponent("state.json")
        }

        func log(_ message: String) { Self.log(CarillonError(message)) }

        nonisolated static func log(_ error: any Error) { NSLog("CarillonKit: %@", String(describing: error)) }
    }
#endif
