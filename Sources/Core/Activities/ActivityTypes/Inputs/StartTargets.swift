package import LiveActivity
package import Wire

/// The topics, users and devices that one start is for, with its translated alerts and the storage policy of its
/// channel.
package struct StartTargets: Hashable, Sendable {
    /// One device, or all devices of a user if `device` is empty.
    package struct Recipient: Hashable, Sendable {
        package var user: [UInt8]
        package var device: [UInt8]

        package init(user: [UInt8], device: [UInt8] = []) {
            self.user = user
            self.device = device
        }

        /// Whether it names this device, or all devices of its user.
        package func includes(_ name: DeviceName) -> Bool {
            user == name.user && (device.isEmpty || device == name.device)
        }
    }

    /// The value of `aps.alert`, as JSON, for devices with this language.
    package struct Alert: Hashable, Sendable {
        package var language: [UInt8]
        package var json: [UInt8]

        package init(language: [UInt8], json: [UInt8]) {
            self.language = language
            self.json = json
        }
    }

    package var topics: [[UInt8]]
    package var recipients: [Recipient]
    package var alerts: [Alert] = []
    /// The storage policy of the channel that Carillon creates for a topic start.
    package var channelStorage: StoragePolicy = .mostRecent

    package init(topics: [[UInt8]] = [], recipients: [Recipient] = []) {
        self.topics = topics
        self.recipients = recipients
    }

    package init(_ single: StartAudience) {
        self.init(recipients: [Recipient(user: single.user, device: single.device)])
    }

    /// The recipients as device names, in which an empty device stands for all devices of the user.
    package func names(app: UInt16) -> [DeviceName] {
        recipients.map { DeviceName(app: app, user: $0.user, device: $0.device) }
    }

    /// Encodes or decodes the targets.
    package mutating func code(_ coder: inout Coder) {
        let most = Int(UInt16.max)
        coder.choice(&channelStorage)
        coder.list(&topics, limit: most, smallest: 2, blank: []) { $1.bytes(&$0, limit: most) }
        coder.list(&recipients, limit: most, smallest: 4, blank: Recipient(user: [])) {
            $1.bytes(&$0.user, limit: DeviceName.bytesMax)
            $1.bytes(&$0.device, limit: DeviceName.bytesMax)
        }
        coder.list(&alerts, limit: most, smallest: 4, blank: Alert(language: [], json: [])) {
            $1.bytes(&$0.language, limit: most)
            $1.bytes(&$0.json, limit: most)
        }
    }

    /// Whether both have the same topics, recipients and alerts, in any order. `channelStorage` is not compared.
    package func isSame(as other: StartTargets) -> Bool {
        Set(topics) == Set(other.topics) && Set(recipients) == Set(other.recipients) && Set(alerts) == Set(other.alerts)
    }
}
