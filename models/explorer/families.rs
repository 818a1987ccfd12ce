//! What each family gains. A module of the static site links only the function of its own family.

use crate::playgrounds;
use synod_models::{Algorithm, Case};
use synod_models_common::labels;

/// Adds an algorithm's playground, its labels, and the mutants of its lessons and puzzles.
pub fn extend(algorithm: Algorithm) -> Algorithm {
    match algorithm.family {
        "broadcast" => broadcast(algorithm),
        "commit" => commit(algorithm),
        "consensus" => consensus(algorithm),
        "crdt" => crdt(algorithm),
        "generals" => generals(algorithm),
        "link" => link(algorithm),
        "mutex" => mutex(algorithm),
        "register" => register(algorithm),
        "replication" => replication(algorithm),
        "transaction" => transaction(algorithm),
        _ => labeled(algorithm),
    }
}

/// Extends an algorithm of `synod::broadcast`.
pub fn broadcast(algorithm: Algorithm) -> Algorithm {
    with_playground(with_mutants(algorithm), &[("causal", playgrounds::causal::case)])
}

/// Extends an algorithm of `synod::commit`.
pub fn commit(algorithm: Algorithm) -> Algorithm {
    with_playground(with_mutants(algorithm), &[("two_phase", playgrounds::two_phase::case)])
}

/// Extends an algorithm of `synod::consensus`.
pub fn consensus(algorithm: Algorithm) -> Algorithm {
    with_playground(
        with_mutants(algorithm),
        &[
            ("paxos", playgrounds::paxos::case),
            ("multi_paxos", playgrounds::logs::multi_paxos),
            ("raft", playgrounds::logs::raft),
            ("pbft", playgrounds::pbft::case),
        ],
    )
}

/// Extends an algorithm of `synod::crdt`.
pub fn crdt(algorithm: Algorithm) -> Algorithm {
    with_playground(algorithm, &[("text", playgrounds::text::case)])
}

/// Extends an algorithm of `synod::generals`.
pub fn generals(algorithm: Algorithm) -> Algorithm {
    labeled(with_mutants(algorithm))
}

/// Extends an algorithm of `synod::link`.
pub fn link(algorithm: Algorithm) -> Algorithm {
    labeled(with_mutants(algorithm))
}

/// Extends an algorithm of `synod::mutex`.
pub fn mutex(algorithm: Algorithm) -> Algorithm {
    labeled(with_mutants(algorithm))
}

/// Extends an algorithm of `synod::register`.
pub fn register(algorithm: Algorithm) -> Algorithm {
    with_playground(with_mutants(algorithm), &[("abd", playgrounds::abd::case)])
}

/// Extends an algorithm of `synod::replication`.
pub fn replication(algorithm: Algorithm) -> Algorithm {
    with_playground(algorithm, &[("dynamo", playgrounds::dynamo::case), ("gfs", playgrounds::gfs::case)])
}

/// Extends an algorithm of `synod::transaction`.
pub fn transaction(algorithm: Algorithm) -> Algorithm {
    with_playground(with_mutants(algorithm), &[("spanner", playgrounds::spanner::case)])
}

/// Extends an algorithm of any other family.
pub fn labeled(algorithm: Algorithm) -> Algorithm {
    labels::attach(algorithm)
}

fn with_playground(algorithm: Algorithm, playgrounds: &[(&str, fn() -> Case)]) -> Algorithm {
    let own = playgrounds.iter().find(|(name, _)| *name == algorithm.name);
    labeled(algorithm.cases(own.map(|(_, case)| case())))
}

fn with_mutants(mut algorithm: Algorithm) -> Algorithm {
    let mut mutants = synod_mutants::of(algorithm.name);
    mutants.retain(|mutant| algorithm.mutants.iter().all(|known| known.name != mutant.name));
    algorithm.mutants.extend(mutants);
    algorithm
}
