internal import CarillonTelemetry

/// One value that a node reports about itself: a field of its status document, and possibly a Prometheus series.
struct Metric: Sendable {
    /// What the field holds, which decides the kind of its Prometheus metric.
    enum Kind: Sendable, Equatable {
        /// A number that only grows until the node restarts.
        case counter
        /// A number that goes up and down.
        case gauge
        /// A duration in milliseconds. Prometheus gets seconds, rounded up, and merged series keep the highest value.
        case age
        /// True or false, which Prometheus gets as 1 or 0.
        case flag
        /// A histogram, as pairs of a bucket's upper bound in microseconds and its count, which is not cumulative.
        case histogram
        /// A JSON object of counters. Each becomes a Prometheus series with the field's name as the value of `label`.
        case counters(label: String)
        /// A list of health conditions. Each becomes a Prometheus series with the value 1.
        case conditions
    }

    /// The field's name in the status document.
    let member: String
    let kind: Kind
    let help: String
    /// The metric's Prometheus name and labels; nil if it appears only in the status document.
    let series: Series?
}

/// A metric's name and labels in Prometheus. Series that share a name have different labels and the same help text.
struct Series: Sendable, ExpressibleByStringLiteral {
    let name: String
    /// The help text; nil to use that of the `Metric`.
    let help: String?
    let labels: [MetricLabel]

    init(_ name: String, help: String?, _ labels: [MetricLabel]) {
        self.name = name
        self.help = help
        self.labels = labels
    }

    init(stringLiteral name: String) { self.init(name, help: nil, []) }
}

/// One component of the path from the root of the status document to a group of metrics.
struct MetricStep: Sendable, ExpressibleByStringLiteral {
    let member: String
    /// If the field is a list: the Prometheus labels that tell its elements apart, each with the element's field that
    /// holds the label's value. Nil if the field is an object.
    let keys: [(label: String, member: String)]?

    init(each member: String, by keys: [(label: String, member: String)]) {
        self.member = member
        self.keys = keys
    }

    init(stringLiteral member: String) {
        self.member = member
        keys = nil
    }
}

/// The metrics of one object of the status document, or of every element of a list.
struct MetricGroup: Sendable {
    let path: [MetricStep]
    let metrics: [Metric]
}
