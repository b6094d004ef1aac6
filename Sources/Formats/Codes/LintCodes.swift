extension Code {
    // The lint codes are numbered by subject: 1xx body, 2xx aps and event, 3xx timestamp, 4xx content state and
    // attributes, 5xx alert and sound, 6xx dates and relevance, 7xx input-push, 8xx headers, 9xx schemas and Swift
    // source. The slugs are the rule names in Docs/APNs.md 4.8.

    /// The payload has no bytes, or only whitespace.
    public static let bodyEmpty = Code(
        "CRL-L100", "body-empty", "The payload is empty.", "Send a JSON object with an aps key.")
    /// The bytes are not UTF-8.
    public static let bodyNotUTF8 = Code(
        "CRL-L101", "body-not-utf8", "The payload is not UTF-8.", "Encode the payload as UTF-8.")
    /// The bytes are not JSON.
    public static let bodyNotJSON = Code(
        "CRL-L102", "body-not-json", "The payload is not valid JSON.", "Fix the syntax at the reported position.")
    /// The root is not an object.
    public static let bodyNotObject = Code(
        "CRL-L103", "body-not-object", "The payload is not a JSON object.", "Send an object with an aps key.")
    /// A key appears twice in one JSON object of the payload.
    public static let bodyDuplicateKey = Code(
        "CRL-L104", "body-duplicate-key", "A key appears twice in one object; decoders differ in which value they use.",
        "Remove one of the two.")
    /// The payload is compressed instead of being plain JSON.
    public static let bodyCompressed = Code(
        "CRL-L105", "body-compressed", "The payload is compressed; APNs accepts only plain JSON.",
        "Send the payload uncompressed.")
    /// The payload has more bytes than APNs accepts.
    public static let bodyTooLarge = Code(
        "CRL-L106", "body-too-large", "The payload, including its timestamp, exceeds the APNs size limit.",
        "Send at most 4096 bytes to activities and 5120 to channels.")
    /// The nesting exceeds the scanner's limit.
    public static let bodyTooDeep = Code(
        "CRL-L107", "body-too-deep", "The payload is nested too deeply.",
        "Nest at most 32 objects and arrays.")
    /// An object has more keys than the scanner allows.
    public static let bodyTooManyKeys = Code(
        "CRL-L108", "body-too-many-keys", "An object has too many keys.",
        "Use at most 256 keys in one object.")

    /// The payload has no `aps` object.
    public static let apsMissing = Code(
        "CRL-L200", "aps-missing", "The payload has no aps object.",
        "Put event, content-state and Apple's other keys inside aps.")
    /// A key inside aps that Apple does not know.
    public static let apsUnknownKey = Code(
        "CRL-L201", "aps-unknown-key", "Live Activities do not use this key in aps.",
        "Check its spelling, and put custom keys outside aps.")
    /// `aps.event` is missing.
    public static let eventMissing = Code(
        "CRL-L202", "event-missing", "aps.event is missing.", "Set aps.event to start, update or end.")
    /// `aps.event` is not `start`, `update` or `end`.
    public static let eventUnknown = Code(
        "CRL-L203", "event-unknown", "aps.event is not start, update or end.", "Set aps.event to start, update or end.")
    /// A start is addressed to a broadcast channel, which can carry only updates and ends.
    public static let eventStartOnBroadcast = Code(
        "CRL-L204", "event-start-on-broadcast", "A channel cannot start a Live Activity.",
        "Start with a push-to-start token and input-push-channel.")
    /// A start is addressed to an update token, or an update or end to a push-to-start token.
    public static let eventKindMismatch = Code(
        "CRL-L205", "event-kind-mismatch",
        "A start needs a push-to-start token; an update or end needs an update token.",
        "Send the event to the other kind of token.")
    /// A null field in aps or in an alert, other than a date.
    public static let apsNull = Code(
        "CRL-L206", "aps-null", "A field of aps is null, so Carillon sends the payload without it.", "Omit the key.")

    /// `aps.timestamp` is missing.
    public static let timestampMissing = Code(
        "CRL-L300", "timestamp-missing", "aps.timestamp is missing.",
        "Set it to Unix time in seconds. If Carillon sends the payload, lint with --publish instead.")
    /// The timestamp is not a number.
    public static let timestampType = Code(
        "CRL-L301", "timestamp-type", "aps.timestamp is not a number.",
        "Use Unix time in seconds, as a JSON number.")
    /// The timestamp is in milliseconds.
    public static let timestampMilliseconds = Code(
        "CRL-L302", "timestamp-milliseconds", "aps.timestamp looks like milliseconds.",
        "Use Unix time in seconds.")
    /// The timestamp is beside `aps` instead of inside it.
    public static let timestampMisplaced = Code(
        "CRL-L303", "timestamp-misplaced", "timestamp is outside aps, where the device ignores it.",
        "Move timestamp into aps.")
    /// `aps.timestamp` is in the future.
    public static let timestampFuture = Code(
        "CRL-L304", "timestamp-future", "aps.timestamp is in the future, so the device ignores updates until then.",
        "Check the producer's clock.")
    /// `aps.timestamp` is not later than that of the previous push to the same activity or channel.
    public static let timestampNotNewer = Code(
        "CRL-L305", "timestamp-not-newer",
        "aps.timestamp is not later than the previous one for this activity or channel.",
        "Increase the timestamp with every push; the device shows only the newest.")
    /// `aps.timestamp` is more than 10 minutes old, perhaps because it was copied from an example.
    public static let timestampPast = Code(
        "CRL-L306", "timestamp-past",
        "aps.timestamp is over 10 minutes old; a device with a newer state drops the push.",
        "Set it to the current time.")

    /// A start or update has no `content-state`.
    public static let contentStateMissing = Code(
        "CRL-L400", "content-state-missing", "A start or update has no aps.content-state.",
        "Add the complete content state.")
    /// The content state is not an object.
    public static let contentStateType = Code(
        "CRL-L401", "content-state-type", "aps.content-state is not an object.",
        "Send the content state as a JSON object, not as a string that holds JSON.")
    /// An end without content state.
    public static let contentStateMissingOnEnd = Code(
        "CRL-L402", "content-state-missing-on-end",
        "An end without content state leaves the old content on the screen.",
        "Add the final content state if it differs.")
    /// The content state and attributes together exceed ActivityKit's size limit.
    public static let contentStateTooLarge = Code(
        "CRL-L403", "content-state-too-large", "The content state and attributes exceed ActivityKit's size limit.",
        "Keep their total within 4096 bytes.")
    /// A start has no `attributes-type` string.
    public static let attributesTypeMissing = Code(
        "CRL-L410", "attributes-type-missing", "A start has no aps.attributes-type, or it is not a string.",
        "Set it to the name of the app's ActivityAttributes type.")
    /// A start has no `attributes` object.
    public static let attributesMissing = Code(
        "CRL-L411", "attributes-missing", "A start has no aps.attributes, or it is not an object.",
        "Add the attributes as a JSON object.")
    /// `attributes-type` names a type that is not in the app's schema.
    public static let attributesTypeUnknown = Code(
        "CRL-L412", "attributes-type-unknown",
        "aps.attributes-type is not a type in the schema; the device drops the start.",
        "Use the exact name of the app's ActivityAttributes type.")
    /// An update or end has attributes, which only a start uses.
    public static let attributesOnUpdate = Code(
        "CRL-L413", "attributes-on-update", "Attributes are ignored in an update or end.",
        "Remove them, and put data that changes in content-state.")

    /// The payload lacks a key for a required property of the app's Swift type.
    public static let schemaMissingKey = Code(
        "CRL-L420", "schema-missing-key", "A key that the app's type requires is missing; the device drops the update.",
        "Add the key with the exact spelling; only optional properties may be omitted.")
    /// A JSON value cannot be decoded as the type of its Swift property.
    public static let schemaType = Code(
        "CRL-L421", "schema-type", "A value does not decode as its Swift type; the device drops the update.",
        "See Docs/APNs.md 4.4 for the JSON form of each Swift type.")
    /// The value is not a case of the Swift enum.
    public static let schemaEnum = Code(
        "CRL-L422", "schema-enum", "A value is not a case of the Swift enum; the device drops the update.",
        "Use one of the cases, spelled exactly.")
    /// The value for a Swift `Date` is a string instead of a number.
    public static let schemaDateString = Code(
        "CRL-L423", "schema-date-string", "A Swift Date is written as a string; the device drops the update.",
        "Send seconds since 2001-01-01 as a number: Unix time minus 978307200.")
    /// The value for a Swift `Date` seems to count seconds from 1970 instead of from 2001.
    public static let schemaDateEpoch = Code(
        "CRL-L424", "schema-date-epoch",
        "A Swift Date is after 2040. It decodes, but is probably Unix time and shows 31 years late.",
        "Send seconds since 2001-01-01: Unix time minus 978307200.")
    /// A key matches no property of the app's Swift type. It may be a misspelled optional property.
    public static let schemaUnknownKey = Code(
        "CRL-L425", "schema-unknown-key", "A key is not a property of the app's type; the device ignores it.",
        "Check its spelling, or remove it.")
    /// The value for a numeric property seems to be an encoded Swift `Date`.
    public static let schemaDateInNumber = Code(
        "CRL-L426", "schema-date-in-number",
        "A numeric property holds seconds since 2001, like a Swift Date. The app probably expects Unix time.",
        "Send a number in the unit that the app reads. If it does count from 2001, declare it as Date in the schema.")

    /// A start without alert.
    public static let alertMissingOnStart = Code(
        "CRL-L500", "alert-missing-on-start", "A start has no aps.alert; the device drops it.",
        "Add an alert with title and body.")
    /// The alert is not an object, or a part of it has the wrong type.
    public static let alertType = Code(
        "CRL-L501", "alert-type", "aps.alert is not an object, or its sound is not a string.",
        "Send an object with title, body and sound.")
    /// The alert uses the flat localization keys of ordinary notifications, such as `title-loc-key`.
    public static let alertFlatLoc = Code(
        "CRL-L502", "alert-flat-loc",
        "aps.alert uses the localization keys of ordinary notifications; the device drops the push.",
        "Send title and body as objects with loc-key and loc-args.")
    /// An alert's title or body is neither a string nor a valid object with `loc-key`.
    public static let alertLocShape = Code(
        "CRL-L503", "alert-loc-shape", "An alert's title or body is neither a string nor a localization object.",
        "Send a string, or an object with loc-key (a string) and loc-args (an array of strings).")
    /// `sound` is directly in `aps` instead of in `aps.alert`.
    public static let soundOutsideAlert = Code(
        "CRL-L510", "sound-outside-alert", "aps.sound is ignored in an update or end.", "Move it to aps.alert.sound.")

    /// `stale-date` or `dismissal-date` is not a number.
    public static let dateType = Code(
        "CRL-L600", "date-type", "A date is not a number.", "Use Unix time in seconds, as a JSON number.")
    /// `stale-date` or `dismissal-date` is null.
    public static let dateNull = Code(
        "CRL-L601", "date-null", "A date is null, so Carillon sends the payload without it.", "Omit the key.")
    /// `stale-date` or `dismissal-date` seems to be in milliseconds instead of seconds.
    public static let dateMilliseconds = Code(
        "CRL-L602", "date-milliseconds", "A date looks like milliseconds.", "Use Unix time in seconds.")
    /// A start or update has a `dismissal-date`, which only an end uses.
    public static let dismissalOnNonEnd = Code(
        "CRL-L610", "dismissal-on-non-end", "dismissal-date is ignored in a start or update.",
        "Send it with the end event.")
    /// A dismissal date later than the system allows.
    public static let dismissalBeyond4h = Code(
        "CRL-L611", "dismissal-beyond-4h",
        "dismissal-date is more than four hours ahead; iOS removes the activity earlier.",
        "Choose a time within four hours.")
    /// A stale date that has passed.
    public static let staleInPast = Code(
        "CRL-L612", "stale-in-past", "stale-date is in the past: an update shows as stale, and a start may not appear.",
        "Use a future Unix time in seconds, or omit the key.")
    /// A relevance score that is not a number.
    public static let relevanceType = Code(
        "CRL-L620", "relevance-type", "aps.relevance-score is not a number.", "Write it as a JSON number.")

    /// The payload has both `input-push-token` and `input-push-channel`.
    public static let inputPushConflict = Code(
        "CRL-L700", "input-push-conflict", "input-push-token and input-push-channel cannot be combined.",
        "Remove one of them.")
    /// `input-push-token` has a value other than the number 1.
    public static let inputPushTokenValue = Code(
        "CRL-L701", "input-push-token-value", "aps.input-push-token is not the number 1.", "Set it to 1.")
    /// `input-push-channel` is not a base64 channel ID.
    public static let inputPushChannelFormat = Code(
        "CRL-L702", "input-push-channel-format", "aps.input-push-channel is not a padded base64 channel ID.",
        "Use the channel ID exactly as APNs returned it.")
    /// An update or end has `input-push-token` or `input-push-channel`, which only a start uses.
    public static let inputPushOnNonStart = Code(
        "CRL-L703", "input-push-on-non-start", "input-push keys are ignored in an update or end.", "Remove them.")

    /// The path of an APNs request does not suit its kind (device push or broadcast).
    public static let headerPath = Code(
        "CRL-L800", "header-path", "The path is not valid for this kind of APNs request.",
        "Send to /3/device/<token> or /4/broadcasts/apps/<bundle id>.")
    /// The `apns-topic` header is missing or malformed, or is present on a broadcast.
    public static let headerTopic = Code(
        "CRL-L801", "header-topic", "apns-topic is missing, malformed, or sent with a broadcast.",
        "Send <bundle id>.push-type.liveactivity to tokens, and no topic to channels.")
    /// The `apns-push-type` header is not `liveactivity`.
    public static let headerPushType = Code(
        "CRL-L802", "header-push-type", "apns-push-type is not liveactivity.", "Send liveactivity.")
    /// The `apns-priority` header is not 5 or 10, or is missing from a broadcast.
    public static let headerPriority = Code(
        "CRL-L803", "header-priority", "apns-priority is not 5 or 10, or missing from a broadcast.", "Send 5 or 10.")
    /// A broadcast without expiration.
    public static let headerExpirationMissing = Code(
        "CRL-L804", "header-expiration-missing", "A broadcast has no apns-expiration.",
        "Send 0, or Unix time in seconds if the channel stores the most recent message.")
    /// An expiration that is not a number of seconds.
    public static let headerExpirationFormat = Code(
        "CRL-L805", "header-expiration-format", "apns-expiration is not an integer Unix time in seconds.",
        "Send 0 or Unix time in seconds.")
    /// An expiration on a channel that stores no messages.
    public static let headerExpirationPolicy = Code(
        "CRL-L806", "header-expiration-policy",
        "apns-expiration is not 0 on a channel without storage; APNs rejects the request.", "Send 0.")
    /// The `apns-expiration` header is in the past, later than APNs stores pushes, or 0 on a start.
    public static let headerExpirationRange = Code(
        "CRL-L807", "header-expiration-range",
        "apns-expiration is in the past, beyond the APNs storage limit, or 0 for a start.",
        "Stay within 8 hours for channels and 30 days for tokens. Allow a start several minutes.")
    /// The `apns-id` or `apns-request-id` header is not a UUID.
    public static let headerID = Code(
        "CRL-L808", "header-id", "apns-id or apns-request-id is not a UUID.", "Send 8-4-4-4-12 hexadecimal digits.")
    /// The `apns-collapse-id` header is too long, or is present on a broadcast.
    public static let headerCollapseID = Code(
        "CRL-L809", "header-collapse-id", "apns-collapse-id is longer than 64 bytes, or sent with a broadcast.",
        "Use at most 64 bytes, and omit it from broadcasts.")
    /// The channel ID is missing or malformed.
    public static let headerChannelID = Code(
        "CRL-L810", "header-channel-id", "apns-channel-id is missing from a broadcast or not padded base64.",
        "Send the channel ID exactly as APNs returned it.")
    /// The same header appears twice in an APNs request.
    public static let headerDuplicate = Code(
        "CRL-L811", "header-duplicate", "A header appears twice; APNs rejects the request.", "Send it once.")
    /// A header that APNs does not know.
    public static let headerUnknown = Code(
        "CRL-L812", "header-unknown", "This is not an APNs header.", "Check its spelling, or remove it.")

    /// The app's schema file is not in the expected format.
    public static let schemaUnreadable = Code(
        "CRL-L900", "schema-unreadable", "The schema file is invalid.",
        "See Docs/Reference/Lint.md for the format, or generate it with carillon schema FILE.swift.")
    /// The schema file lacks the requested type, or has several types and none was selected.
    public static let schemaTypeUnknown = Code(
        "CRL-L901", "schema-type-unknown",
        "The type is not in the schema, or the schema has several types and none was selected.",
        "Select one of the schema's types.", exit: .usage)
    /// The Swift source has syntax that the parser does not support.
    public static let sourceNotUnderstood = Code(
        "CRL-L910", "source-not-understood", "The Swift source cannot be parsed.",
        "Check that the file compiles, or write the schema by hand (Docs/Reference/Lint.md).")
    /// The source has no type from which to generate a schema.
    public static let sourceWithoutAttributes = Code(
        "CRL-L911", "source-without-attributes", "No type in the Swift source conforms to ActivityAttributes.",
        "Pass the files that declare the type and its conformance.")
    /// A part of a type whose decoding cannot be derived from the source.
    public static let sourceUnchecked = Code(
        "CRL-L912", "source-unchecked", "The schema does not check part of a Swift type.",
        "See \"Unchecked parts\" in Docs/Reference/Lint.md.")

    /// The codes of area L: the payload linter.
    static let lintCodes: [Code] = [
        bodyEmpty, bodyNotUTF8, bodyNotJSON, bodyNotObject, bodyDuplicateKey, bodyCompressed, bodyTooLarge, bodyTooDeep,
        bodyTooManyKeys, apsMissing, apsUnknownKey, eventMissing, eventUnknown, eventStartOnBroadcast,
        eventKindMismatch, apsNull,
        timestampMissing, timestampType, timestampMilliseconds, timestampMisplaced, timestampFuture,
        timestampNotNewer, timestampPast,
        contentStateMissing, contentStateType, contentStateMissingOnEnd, contentStateTooLarge, attributesTypeMissing,
        attributesMissing, attributesTypeUnknown, attributesOnUpdate, schemaMissingKey, schemaType, schemaEnum,
        schemaDateString, schemaDateEpoch, schemaUnknownKey, schemaDateInNumber,
        alertMissingOnStart, alertType, alertFlatLoc, alertLocShape,
        soundOutsideAlert, dateType, dateNull, dateMilliseconds, dismissalOnNonEnd, dismissalBeyond4h, staleInPast,
        relevanceType, inputPushConflict, inputPushTokenValue, inputPushChannelFormat, inputPushOnNonStart,
        headerPath, headerTopic, headerPushType, headerPriority, headerExpirationMissing, headerExpirationFormat,
        headerExpirationPolicy, headerExpirationRange, headerID, headerCollapseID, headerChannelID, headerDuplicate,
        headerUnknown, schemaUnreadable, schemaTypeUnknown, sourceNotUnderstood, sourceWithoutAttributes,
        sourceUnchecked,
    ]
}
