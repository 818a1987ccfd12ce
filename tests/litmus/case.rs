//! A litmus case: a system, its expected state counts, and the expected verdict of each property.

use std::collections::BTreeSet;
use synod::check::{Options, Report, Verdict, check};
use synod::event::Data;
use synod::system::{NO_PANIC, Probability, System};
use synod_tests::found::in_every_order;
use synod_tests::{Toy, with_stateright};

pub struct Case {
    name: &'static str,
    unique: u64,
    generated: u64,
    /// The verdict of each property, and the length of its trace.
    claims: Vec<(&'static str, Verdict, Option<usize>)>,
    check: Box<dyn Fn(Options) -> Report>,
    /// Returns stateright's counts, if it explores the same states.
    stateright: Option<Box<dyn Fn() -> (u64, u64)>>,
    /// Whether a violation ends the search before all states are found.
    cut_short: bool,
    /// The expected trace of the last property, if the case specifies one.
    run: Option<&'static [&'static str]>,
    /// The expected probability of the last property.
    odds: Option<Probability>,
}

/// Returns a case with these counts; `generated` is the number of steps plus one. The methods add expected verdicts.
pub fn case<H: Data>(name: &'static str, system: System<Toy, H>, unique: u64, generated: u64) -> Case {
    let same = system.clone();
    Case {
        name,
        unique,
        generated,
        claims: Vec::new(),
        check: Box::new(move |options| check(&system).options(options).run()),
        stateright: Some(Box::new(move || with_stateright(&same))),
        cut_short: false,
        run: None,
        odds: None,
    }
}

impl Case {
    fn claim(mut self, name: &'static str, verdict: Verdict, steps: Option<usize>) -> Self {
        self.claims.push((name, verdict, steps));
        self
    }

    /// An `always` or a `finally` holds.
    pub fn holds(self, name: &'static str) -> Self {
        self.claim(name, Verdict::Verified, None)
    }

    /// A `sometimes` is reached in `steps` steps.
    pub fn reached(self, name: &'static str, steps: usize) -> Self {
        self.claim(name, Verdict::Verified, Some(steps))
    }

    /// An `always` or a `finally` is violated in `steps` steps, which ends the search early.
    pub fn violated(self, name: &'static str, steps: usize) -> Self {
        Case { cut_short: true, ..self }.claim(name, Verdict::Violated, Some(steps))
    }

    /// A liveness property is violated by a run that repeats after `steps` steps.
    pub fn lasso(self, name: &'static str, steps: usize) -> Self {
        self.claim(name, Verdict::Violated, Some(steps))
    }

    /// No state satisfies a `sometimes` or a premise, or a `finally` has no quiescent state.
    pub fn nowhere(self, name: &'static str) -> Self {
        self.claim(name, Verdict::Violated, None)
    }

    /// Sets the expected trace of the previous property.
    pub fn by(self, steps: &'static [&'static str]) -> Self {
        Case { run: Some(steps), ..self }
    }

    /// Sets the expected probability of the previous property.
    pub fn odds(self, numerator: u64, denominator: u64) -> Self {
        Case { odds: Some((numerator, denominator).into()), ..self }
    }

    /// The property is undecided.
    pub fn open(self, name: &'static str) -> Self {
        self.claim(name, Verdict::Incomplete, None)
    }

    /// The system uses a reduction that stateright lacks, so their counts are not compared.
    pub fn reduced(self) -> Self {
        Case { stateright: None, ..self }
    }

    /// Returns the expected verdicts. "no panic" is added unless the case lists it.
    fn expected(&self) -> Vec<(&'static str, Verdict, Option<usize>)> {
        let mut claims = self.claims.clone();
        if !claims.iter().any(|(name, ..)| *name == NO_PANIC) {
            let verdict = if self.cut_short { Verdict::Incomplete } else { Verdict::Verified };
            claims.push((NO_PANIC, verdict, None));
        }
        claims
    }

    /// Asserts the expected results for every thread count and search order.
    fn hold(&self) {
        let name = self.name;
        let alone = in_every_order(name, self.claims.last().map_or(NO_PANIC, |(name, ..)| name), &self.check);
        assert_eq!((alone.unique, alone.generated), (self.unique, self.generated), "{name}");
        let claims: Vec<_> = alone.properties.iter().map(|found| (found.name, found.verdict, found.steps)).collect();
        assert_eq!(claims, self.expected(), "{name}");
        let last = self.claims.last().and_then(|(name, ..)| alone.properties.iter().find(|found| found.name == *name));
        assert_eq!(last.and_then(|found| found.probability), self.odds, "{name}");
        if let Some(run) = self.run {
            let (decided, ..) = self.claims.last().expect("a run decides a claim");
            let trace =
                alone.properties.iter().find(|found| found.name == *decided).and_then(|found| found.trace.as_ref());
            let steps: Vec<_> = trace.expect("it was wanted").steps.iter().map(|step| step.text.as_str()).collect();
            assert_eq!(steps, run, "{name}");
        }
        if let Some(stateright) = self.stateright.as_ref().filter(|_| !self.cut_short) {
            assert_eq!(stateright(), (self.unique, self.generated), "{name}, by stateright's count");
        }
    }
}

/// Checks every case, and that their names are unique.
pub fn hold_all(cases: Vec<Case>) {
    let names: BTreeSet<_> = cases.iter().map(|case| case.name).collect();
    assert_eq!(names.len(), cases.len(), "each row has a name of its own");
    cases.iter().for_each(Case::hold);
}
