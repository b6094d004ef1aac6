extension LocalCluster {
    /// Where a process of the cluster runs.
    package struct Place: Sendable {
        /// Address that it binds and is reached at.
        package var host: String
        /// A wrapper command put before the program, for example `["/usr/bin/nsenter", "--net=/run/netns/h1"]`. It must
        /// `exec` the program.
        package var prefix: [String]
        /// `CARILLON_SECTION_KEY` variables for this process only.
        package var variables: [String: String]

        /// A place; by default the loopback address and nothing before the program.
        package init(host: String = "127.0.0.1", prefix: [String] = [], variables: [String: String] = [:]) {
            self.host = host
            self.prefix = prefix
            self.variables = variables
        }
    }

    /// What is different from the configuration that `carillon config default` prints.
    package struct Options {
        /// Path of the `carillon` program.
        package var program: String
        /// Nodes of the configuration, 1 to 9: `n1` and so on. None runs until it is started.
        package var nodes = 3
        /// How many of them vote, the first ones; nil: all.
        package var voters: Int?
        /// Where nodes run, by name; on loopback when not named.
        package var places: [String: Place] = [:]
        /// Where the simulator runs.
        package var simulatorPlace = Place()
        /// `CARILLON_SECTION_KEY` variables for all children.
        package var variables: [String: String] = [:]
        /// The text of a schema file for the simulator's devices.
        package var schemas: String?
        /// Run without certificates.
        package var insecure = false

        /// Options for a program.
        package init(program: String) { self.program = program }
    }
}
