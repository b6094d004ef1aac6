internal import Wire

/// Says what a refused token is instead, and which options would read it. Each text follows the field's name.
struct TokenAdvice {
    static let expo: String =
        "has an Expo push token, which only Expo's service accepts; export the native token of getDevicePushTokenAsync"
    private static let installationIDBytes: Int = 22

    private let field: CSVColumns.Field
    private let columns: CSVColumns

    init(_ field: CSVColumns.Field, in columns: CSVColumns) {
        self.field = field
        self.columns = columns
    }

    /// For an APNs token in a column of FCM tokens.
    var forAPNsToken: String {
        "\(FCMToken.apnsRule); to read both, add \(option(.ordinaryToken)) \(option(.fcmToken)), with start_token "
            + "for ordinary_token if they are push-to-start tokens"
    }

    /// For anything else in a column of APNs tokens.
    func forOther(_ text: String, mayBeAndroid: Bool) -> String {
        switch TokenShape(text) {
        case .expo: return Self.expo
        case .fcm:
            let advice: String = "; for Android devices, add \(option(field)) \(option(.fcmToken))"
            return "looks like an FCM token, but iPhones need an APNs token" + (mayBeAndroid ? advice : "")
        case .apns, nil:
            let isID: Bool = mayBeAndroid && text.utf8.count == Self.installationIDBytes && FCMToken(text) != nil
            let advice: String = "; for Firebase installation IDs, name the column only with \(option(.fcmToken))"
            return "is not an APNs token: expected an even number of hexadecimal digits, at most 512"
                + (isID ? advice : "")
        }
    }

    private func option(_ other: CSVColumns.Field) -> String {
        columns.option(reading: columns.positions[field] ?? 0, as: other)
    }
}
