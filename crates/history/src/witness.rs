//! The evidence for a violation.

/// Operations that violate a model. They are identified by their indices in the history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Witness {
    /// In the order of their invocations.
    pub concerned: Vec<usize>,
    /// The operation at whose response the violation appears, if later responses are irrelevant.
    pub until: Option<usize>,
    pub anomaly: Option<Anomaly>,
    /// Each operation must precede the next, and the last the first.
    pub cycle: Vec<Step>,
    /// Whether the cycle assumes an order of writes. Every other order closes a cycle too.
    pub assumes_order: bool,
}

/// An operation in a cycle, and why it precedes the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Step {
    pub operation: usize,
    pub dependency: Dependency,
}

/// Why one operation precedes another. The numbers are keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dependency {
    WriteWrite(u32),
    WriteRead(u32),
    ReadWrite(u32),
    Process,
    RealTime,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Anomaly {
    G0,
    G1a,
    G1b,
    G1c,
    GSingle,
    G2,
    LostUpdate,
    Garbage,
    Internal,
    Duplicate,
    IncompatibleOrder,
    OutOfBounds,
    DoubleAcquire,
    ExcessRelease,
}

impl Anomaly {
    /// Returns the usual name, and what it means.
    pub fn name_and_meaning(self) -> (&'static str, &'static str) {
        match self {
            Anomaly::G0 => ("G0", "a cycle of writes"),
            Anomaly::G1a => ("G1a", "a read observed a failed operation"),
            Anomaly::G1b => ("G1b", "a read observed an intermediate state of a transaction"),
            Anomaly::G1c => ("G1c", "a cycle of writes and the reads that observed them"),
            Anomaly::GSingle => ("G-single", "a cycle with one read that missed a write"),
            Anomaly::G2 => ("G2", "a cycle with several reads that missed a write"),
            Anomaly::LostUpdate => ("lost-update", "a write replaced another that its transaction had not read"),
            Anomaly::Garbage => ("garbage-read", "a read returned a value that was never written"),
            Anomaly::Internal => ("internal", "a read contradicts the writes of its own transaction"),
            Anomaly::Duplicate => ("duplicate-elements", "an element was added once and returned twice"),
            Anomaly::IncompatibleOrder => ("incompatible-order", "no order of the updates gives these reads"),
            Anomaly::OutOfBounds => ("out-of-bounds", "no subset of the concurrent updates gives a count this far off"),
            Anomaly::DoubleAcquire => ("double-acquire", "two more acquires completed than releases were invoked"),
            Anomaly::ExcessRelease => ("excess-release", "more releases completed than acquires were invoked"),
        }
    }
}

impl Witness {
    pub fn new(anomaly: Option<Anomaly>, concerned: impl IntoIterator<Item = usize>) -> Self {
        let mut concerned = Vec::from_iter(concerned);
        concerned.sort_unstable();
        concerned.dedup();
        Witness { concerned, anomaly, ..Witness::default() }
    }

    /// Creates the witness of a cycle, which also rests on the operations in `others`.
    pub fn of_cycle(mut cycle: Vec<Step>, others: impl IntoIterator<Item = usize>) -> Self {
        use Dependency::{ReadWrite, WriteRead, WriteWrite};
        let first = (0..cycle.len()).min_by_key(|index| cycle[*index].operation).unwrap_or(0);
        cycle.rotate_left(first);
        let dependencies = Vec::from_iter(cycle.iter().map(|step| step.dependency));
        let misses = dependencies.iter().filter(|dependency| matches!(dependency, ReadWrite(_))).count();
        let anomaly = match (misses, &dependencies[..]) {
            (_, [WriteWrite(one), ReadWrite(other)] | [ReadWrite(one), WriteWrite(other)]) if one == other => {
                Anomaly::LostUpdate
            }
            (0, _) if dependencies.iter().any(|dependency| matches!(dependency, WriteRead(_))) => Anomaly::G1c,
            (0, _) => Anomaly::G0,
            (1, _) => Anomaly::GSingle,
            _ => Anomaly::G2,
        };
        let witness = Witness::new(Some(anomaly), cycle.iter().map(|step| step.operation).chain(others));
        Witness { cycle, ..witness }
    }

    /// Returns the name of the anomaly, with a suffix if its cycle needs real time or the order of a process.
    pub fn name(&self) -> Option<String> {
        let has = |dependency| self.cycle.iter().any(|step| step.dependency == dependency);
        let suffix = match (has(Dependency::RealTime), has(Dependency::Process)) {
            (true, _) => "-realtime",
            (false, true) => "-process",
            (false, false) => "",
        };
        Some(format!("{}{suffix}", self.anomaly?.name_and_meaning().0))
    }
}
