//! The parts of the help that name Synod's own algorithms.

pub const ABOUT: &str = "\
Model-check, explore, simulate and run distributed algorithms.

Each algorithm is checked in several systems. A system is a few processes, a network, a fault model
and a workload, small enough to visit every reachable state. NAME selects all systems of an
algorithm (\"paxos\"); NAME/SYSTEM selects one (\"paxos/two_ballots\"). Usual names such as rpc, 2pc and
total-order work too. Case is ignored, and a hyphen may stand for an underscore.";

pub const AFTER: &str = "\
Examples:
  synod list                                list the algorithms
  synod check                               model-check every system that is not slow
  synod check 2pc                           model-check two-phase commit
  synod check paxos/two_ballots             model-check one system
  synod check paxos --walks 100             run random walks instead of an exhaustive search
  synod mutants paxos                       check that every mutant is caught
  synod trace paxos/proposer_crash_blocks   print a shortest counterexample
  synod explore paxos                       step through the states in a browser
  synod conform paxos                       check the actors against their TLA+ specification
  synod simulate paxos --seed 7             simulate with random schedules and faults
  synod assignment perfect_links            create a crate for a graded assignment
  synod cluster                             run a replicated key-value store on this machine
  synod replay paxos FILE…                  replay node recordings
  synod check-history history.edn           check a client history for linearizability

Results go to standard output; progress and diagnostics go to standard error.
Exit codes: 0 as expected, 1 unexpected result, 2 invalid usage or input, 3 incomplete with no
unexpected result, 130 interrupted.";

/// For each command of `synod-tool`, the text that replaces its generic examples.
pub const EXAMPLES: &[(&str, &str)] = &[
    (
        "list",
        "\
Examples:
  synod list         families and algorithms, with their usual names
  synod list raft    the systems of one algorithm
  synod list --all   every system
  synod list --json | jq -r .system",
    ),
    (
        "check",
        "\
Examples:
  synod check                                  every system that is not slow
  synod check --slow                           slow systems too
  synod check paxos/two_ballots                one system, with its assumptions and properties
  synod check consensus                        a family of algorithms
  synod check paxos --max-memory 2GiB --json   with a memory limit, as JSON
  synod check paxos/message_loss --walks 50 --seed 7   reproducible random walks
  synod check paxos/message_loss --walks 50 --shard 1/2 --json   the first half of the walks",
    ),
    (
        "mutants",
        "\
Examples:
  synod mutants                            every mutant of every algorithm
  synod mutants paxos                      the mutants of one algorithm
  synod mutants paxos/promise_not_saved    one mutant
  synod mutants --json
  synod mutants --simulate paxos           how quickly the simulation finds them
  synod mutants --generated uniform        generated mutants of one algorithm
  synod mutants --generated --shard 3/64   one shard of all generated mutants
  synod mutants --generated raft --max-states 50000   only systems of up to 50,000 states

This command needs cargo and a source checkout, unless synod was built with --features mutants;
--generated always needs both. It looks in the current directory and its parents, then where synod
was built. Each algorithm's list of harmless mutants is models/mutants/NAME/harmless.txt.",
    ),
    (
        "explore",
        "\
Examples:
  synod explore                                  all lessons and algorithms
  synod explore raft                             play with a cluster
  synod explore lessons/raft-figure-8            start at this lesson
  synod explore --export site                    write a static site
  synod explore paxos/two_ballots                start at this system
  synod explore paxos/two_ballots --stateright   this system in stateright's own Explorer
  synod explore --addr 127.0.0.1:8080            another port; port 0 picks a free one",
    ),
    (
        "trace",
        "\
Examples:
  synod trace paxos/proposer_crash_blocks        a counterexample
  synod trace paxos/two_ballots --property \"a recovery\"   a run that reaches this property
  synod trace paxos/two_ballots --mutant promise_not_saved   a mutant's counterexample
  synod trace paxos/message_loss --svg run.svg   with a sequence diagram
  synod trace paxos/message_loss --itf run.itf.json   with a copy in ITF
  synod trace paxos/message_loss --cover runs    ITF files with every kind of step

--mutant needs cargo and a source checkout, unless synod was built with --features mutants. It looks
in the current directory and its parents, then where synod was built.",
    ),
    (
        "simulate",
        "\
Examples:
  synod simulate paxos   all its systems
  synod simulate abd/new_old_inversion --seed 7 --events 1000000   one system, for longer
  synod simulate paxos/two_ballots --json
  synod simulate paxos --runs 1000 --shard 3/8 --json   the third of eight shards",
    ),
    (
        "conform",
        "\
Examples:
  synod conform                  every algorithm; this takes minutes
  synod conform paxos --seed 7   one algorithm, with other random walks",
    ),
    (
        "replay",
        "\
Examples:
  synod replay paxos /var/log/orders               every recording in a directory
  synod replay paxos node-0.life-1.part-0.ndjson   the recording of one node
  synod replay paxos node-*.ndjson --json          one line of JSON per node, and one for the spec

A recording does not contain the actor's settings, so it is replayed with the actor from
models/nodes/table.rs. An actor with other quorums, keys, shards or layers may differ for that
reason alone: check it with your own program (synod_testkit::replay). No source checkout is needed,
and a skipped specification check is not a failure.",
    ),
];
