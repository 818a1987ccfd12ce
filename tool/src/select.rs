//! Selects algorithms, systems and mutants by the names on the command line.
//!
//! An algorithm may be named by an alias (`2pc`), and systems by a textbook topic (`cap`). Case is ignored, and a
//! hyphen may stand for an underscore.

use crate::catalog::{self, topic};
use crate::exit::Refusal;
use crate::nearest::{plain, unknown};
use synod::system::AnySystem;
use synod_testkit::{Algorithm, Case, Mutant};

/// A system, and the algorithm that it belongs to.
#[derive(Clone, Copy)]
pub struct Chosen<'a> {
    /// The algorithm.
    pub algorithm: &'a Algorithm,
    /// The system.
    pub case: &'a Case,
    /// Whether the system itself was named, not only its algorithm.
    pub by_name: bool,
}

impl Chosen<'_> {
    /// Returns the full name: NAME/SYSTEM.
    pub fn name(&self) -> String {
        full_name(self.algorithm, self.case.name)
    }

    /// Returns the name under which results are shown. That of a resized system includes its parameters.
    pub fn title(&self) -> String {
        titled(self.name(), &self.case.system)
    }
}

/// A mutant, and the algorithm that it belongs to.
#[derive(Clone, Copy)]
pub struct ChosenMutant<'a> {
    /// The algorithm.
    pub algorithm: &'a Algorithm,
    /// The mutant.
    pub mutant: &'a Mutant,
}

impl ChosenMutant<'_> {
    /// Returns the system that the mutant alters, as NAME/SYSTEM.
    pub fn system(&self) -> String {
        full_name(self.algorithm, self.mutant.alters)
    }
}

/// Returns `name`, followed by the parameters of `system` if it is resized: `raft/cluster[servers=5,terms=2]`.
pub fn titled(name: String, system: &AnySystem) -> String {
    system.resized_to().into_iter().fold(name, |name, values| format!("{name}[{values}]"))
}

/// Returns a full name: NAME/SYSTEM or NAME/MUTANT.
pub fn full_name(algorithm: &Algorithm, part: &str) -> String {
    format!("{}/{part}", algorithm.name)
}

/// Returns the algorithms with these names, or of the families or topics with these names, each once, in the order of
/// the list. Without a name, returns all algorithms.
pub fn algorithms<'a>(algorithms: &'a [Algorithm], names: &[String]) -> Result<Vec<&'a Algorithm>, Refusal> {
    let shows = |name: &str, algorithm: &Algorithm| {
        topic(name).unwrap_or_default().iter().any(|system| system.starts_with(&full_name(algorithm, "")))
    };
    let selects = |name: &str, algorithm: &Algorithm| {
        algorithm.is_called(name)
            || (!name.is_empty() && plain(algorithm.family) == plain(name))
            || shows(name, algorithm)
    };
    if let Some(name) = names.iter().find(|name| !algorithms.iter().any(|algorithm| selects(name, algorithm))) {
        let known = algorithms.iter().flat_map(spellings).chain(families(algorithms));
        return Err(Refusal(unknown("algorithm", name, known)));
    }
    let is_wanted = |algorithm: &&Algorithm| names.is_empty() || names.iter().any(|name| selects(name, algorithm));
    Ok(algorithms.iter().filter(is_wanted).collect())
}

fn families(algorithms: &[Algorithm]) -> impl Iterator<Item = &str> {
    let families = algorithms.chunk_by(|one, other| one.family == other.family).map(|family| family[0].family);
    families.filter(|family| !family.is_empty())
}

/// Returns the name and the aliases of an algorithm.
pub fn spellings(algorithm: &Algorithm) -> impl Iterator<Item = &str> {
    std::iter::once(algorithm.name).chain(algorithm.aliases())
}

/// Returns the systems with these names, or of the algorithms, families or topics with these names, each once, in the
/// order of the list. Without a name, returns all systems.
pub fn systems<'a>(algorithms: &'a [Algorithm], names: &[String]) -> Result<Vec<Chosen<'a>>, Refusal> {
    let expand = |name: &String| match topic(name).filter(|_| Algorithm::find(algorithms, name).is_none()) {
        Some(systems) => systems.iter().map(ToString::to_string).collect(),
        None => vec![name.clone()],
    };
    let names = &Vec::from_iter(names.iter().flat_map(expand));
    let names = resolve(algorithms, names, "system", |of| of.systems.iter().map(|case| case.name).collect())?;
    let all = algorithms.iter().flat_map(|algorithm| algorithm.systems.iter().map(move |case| (algorithm, case)));
    let chosen = all.filter_map(|(algorithm, case)| {
        let by_name = names.contains(&full_name(algorithm, case.name));
        let wanted = by_name || names.is_empty() || names.iter().any(|name| name == algorithm.name);
        wanted.then_some(Chosen { algorithm, case, by_name })
    });
    Ok(chosen.collect())
}

/// Returns the system with this name, or the first system of the topic or algorithm with this name.
pub fn first_system<'a>(algorithms: &'a [Algorithm], name: &str) -> Result<Chosen<'a>, Refusal> {
    let chosen = systems(algorithms, &[topic(name).map_or(name, |systems| systems[0]).to_string()])?;
    chosen.into_iter().next().ok_or_else(|| Refusal(format!("{name} has no systems")))
}

/// Returns the mutants with these names, or of the algorithms with these names, each once, in the order of the list.
/// Without a name, returns all mutants.
pub fn mutants<'a>(algorithms: &'a [Algorithm], names: &[String]) -> Result<Vec<ChosenMutant<'a>>, Refusal> {
    let names = resolve(algorithms, names, "mutant", |of| of.mutants.iter().map(|mutant| mutant.name).collect())?;
    let all = algorithms.iter().flat_map(|algorithm| algorithm.mutants.iter().map(move |mutant| (algorithm, mutant)));
    let chosen = all.filter_map(|(algorithm, mutant)| {
        let named = |name: &String| name == algorithm.name || *name == full_name(algorithm, mutant.name);
        (names.is_empty() || names.iter().any(named)).then_some(ChosenMutant { algorithm, mutant })
    });
    Ok(chosen.collect())
}

/// Returns the mutant of an algorithm with this name.
pub fn mutant<'a>(algorithm: &'a Algorithm, name: &str) -> Result<ChosenMutant<'a>, Refusal> {
    let names = algorithm.mutants.iter().map(|mutant| mutant.name);
    let found = algorithm.mutants.iter().find(|mutant| plain(mutant.name) == plain(name));
    let refusal = || Refusal(unknown(&format!("{} mutant", algorithm.name), name, names));
    found.map(|mutant| ChosenMutant { algorithm, mutant }).ok_or_else(refusal)
}

/// Returns each name as NAME or NAME/PART in the spelling of the list. `parts` returns an algorithm's systems or
/// mutants, and `what` says which.
fn resolve(
    algorithms: &[Algorithm],
    names: &[String],
    what: &str,
    parts: fn(&Algorithm) -> Vec<&'static str>,
) -> Result<Vec<String>, Refusal> {
    let full_names = |of: &Algorithm| parts(of).into_iter().map(|part| full_name(of, part)).collect::<Vec<_>>();
    let family = |name: &String| {
        let members = algorithms.iter().filter(|of| !of.family.is_empty() && plain(of.family) == plain(name));
        let members = Vec::from_iter(members.map(|of| of.name.to_string()));
        if members.is_empty() || Algorithm::find(algorithms, name).is_some() { vec![name.clone()] } else { members }
    };
    let resolve = |name: String| {
        let (first, part) = name.split_once('/').map_or((name.as_str(), None), |(first, part)| (first, Some(part)));
        let candidates = match (Algorithm::find(algorithms, first), part) {
            (Some(algorithm), None) => return Ok(algorithm.name.to_string()),
            (Some(algorithm), Some(part)) => match parts(algorithm).into_iter().find(|it| plain(it) == plain(part)) {
                Some(part) => return Ok(full_name(algorithm, part)),
                None => full_names(algorithm),
            },
            (None, _) => {
                let names = algorithms.iter().flat_map(spellings).chain(families(algorithms)).map(str::to_string);
                let topics =
                    catalog::get().topics.iter().filter(|_| what == "system").map(|(topic, _)| topic.to_string());
                names.chain(algorithms.iter().flat_map(full_names)).chain(topics).collect()
            }
        };
        Err(Refusal(unknown(&format!("algorithm or {what}"), &name, candidates.iter().map(String::as_str))))
    };
    names.iter().flat_map(family).map(resolve).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;

    fn names(names: &[&str]) -> Result<Vec<String>, Refusal> {
        let names: Vec<String> = names.iter().map(ToString::to_string).collect();
        let algorithms = samples::algorithms();
        systems(&algorithms, &names).map(|chosen| chosen.iter().map(Chosen::name).collect())
    }

    #[test]
    fn a_name_stands_for_all_its_systems_in_the_order_of_the_list() {
        assert_eq!(names(&["flood/fails", "flood"]), names(&["flood"]));
        assert_eq!(names(&["flood/slow", "flood/holds"]).unwrap(), ["flood/holds", "flood/slow"]);
        assert_eq!(names(&[]).unwrap().len(), samples::algorithms().iter().map(|a| a.systems.len()).sum::<usize>());
    }

    #[test]
    fn unknown_names_are_answered_with_the_nearest_ones() {
        let refusal = |name: &str| names(&[name]).unwrap_err().0;
        assert_eq!(refusal("flod"), "unknown algorithm or system \"flod\"; did you mean flood?");
        assert_eq!(refusal("flood/hold"), "unknown algorithm or system \"flood/hold\"; did you mean flood/holds?");
        assert_eq!(refusal("holds"), "unknown algorithm or system \"holds\"; did you mean flood/holds?");
        assert!(refusal("flood/").starts_with("unknown algorithm or system \"flood/\"; "));
    }

    #[test]
    fn usual_names_select_in_any_spelling() {
        let all = catalog::of_synod();
        let first = |name| first_system(&all, name).map(|chosen| (chosen.algorithm.name, chosen.by_name));
        for (name, algorithm) in
            [("call", "rpc"), ("2PL", "two_phase_locking"), ("total-order", "raft_broadcast"), ("Raft", "raft")]
        {
            assert_eq!(first(name), Ok((algorithm, false)));
        }
        let system =
            first_system(&all, "2pc/Coordinator-Crash-Blocks-Liveness").map(|chosen| (chosen.name(), chosen.by_name));
        assert_eq!(system, Ok(("two_phase/coordinator_crash_blocks_liveness".to_string(), true)));
        assert!(first("total-ordr").is_err_and(|why| why.0.contains("did you mean total-order")));
        assert!(
            first("2pc/coordinator_crash_blocks_livenes")
                .is_err_and(|why| why.0.contains("mean two_phase/coordinator_crash_blocks_liveness"))
        );
    }

    #[test]
    fn a_family_selects_the_algorithms_that_it_lists() {
        let all = catalog::of_synod();
        for family in families(&all).filter(|name| Algorithm::find(&all, name).is_none() && topic(name).is_none()) {
            let names = [family.to_string()];
            let mut checked = Vec::from_iter(systems(&all, &names).unwrap().iter().map(|it| it.algorithm.name));
            checked.dedup();
            let listed = Vec::from_iter(algorithms(&all, &names).unwrap().iter().map(|it| it.name));
            assert_eq!(checked, listed, "{family}");
        }
    }

    #[test]
    fn a_topic_selects_its_systems() {
        let all = catalog::of_synod();
        let named = |name: &str| Vec::from_iter(systems(&all, &[name.to_string()]).unwrap().iter().map(Chosen::name));
        assert_eq!(
            named("CAP"),
            ["abd/cap_partition_stays_atomic", "abd/cap_minority_unavailable", "read_one/cap_partition_stale_read"]
        );
        assert_eq!(named("two-generals"), named("coordinated-attack"));
        let first = |name| first_system(&all, name).map(|chosen| (chosen.name(), chosen.by_name));
        assert_eq!(first("cap"), Ok(("abd/cap_minority_unavailable".to_string(), true)));
        assert_eq!(first("two-generals"), Ok(("two_generals/lost_message_breaks_agreement".to_string(), true)));
        assert!(first("split-brian").is_err_and(|why| why.0.contains("split-brain")));
        assert_eq!(algorithms(&all, &["flp".to_string()]).unwrap()[0].name, "paxos");
    }

    #[test]
    fn mutants_are_chosen_like_systems() {
        let algorithms = samples::algorithms();
        let chosen = |name: &str| mutants(&algorithms, &[name.to_string()]).map(|chosen| chosen.len());
        assert_eq!(chosen("flood"), Ok(algorithms[0].mutants.len()));
        assert_eq!(chosen("flood/deaf"), Ok(1));
        assert!(chosen("flood/def").unwrap_err().0.ends_with("did you mean flood/deaf?"));
        assert!(mutant(&algorithms[0], "daef").is_err_and(|refusal| refusal.0.ends_with("did you mean deaf?")));
    }
}
