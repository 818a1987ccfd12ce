//! `finally` is violated by a state from which no quiescent state is reachable.

use synod::check::{Limit, Verdict, check};
use synod::random::Random;
use synod::system::{Network, Script, System};
use synod_tests::{Toy, processes};

/// One process that walks a graph from node 0, with a timer for each edge. A node without edges is quiescent.
fn walker(edges: Vec<Vec<u8>>) -> System<Toy> {
    let enter = move |it: &mut synod_tests::Turn<'_>, node: u8| {
        (0..edges.len()).for_each(|timer| it.out.cancel_timer(timer as u8));
        *it.state = vec![node];
        edges[usize::from(node)].iter().for_each(|next| it.arm(*next, 1..1));
    };
    let start = enter.clone();
    let toy = Toy::new().on_start(move |it, _| start(it, 0)).on_timeout(enter);
    System::new([toy]).finally("done").that(processes(|_| true))
}

fn distances(edges: &[Vec<u8>], from: usize) -> Vec<Option<usize>> {
    let mut distances = vec![None; edges.len()];
    distances[from] = Some(0);
    for distance in 0..edges.len() {
        for node in 0..edges.len() {
            if distances[node] == Some(distance) {
                edges[node].iter().for_each(|next| _ = distances[usize::from(*next)].get_or_insert(distance + 1));
            }
        }
    }
    distances
}

#[test]
fn the_shortest_run_into_a_livelock_is_found_in_random_graphs() {
    let mut outcomes = [0; 2];
    for seed in 0..300 {
        let mut random = Random::new(seed);
        let mut successors = |node: usize| {
            let count = [0, 1, 1, 1, 1, 2, 2, 3][random.below(8)];
            (0..count).map(|_| ((node + 1 + random.below(11)) % 12) as u8).collect()
        };
        let edges: Vec<Vec<u8>> = (0..12).map(&mut successors).collect();
        let settles = |node| distances(&edges, node).iter().zip(&edges).any(|(to, out)| to.is_some() && out.is_empty());
        if !settles(0) {
            continue;
        }
        let stuck = distances(&edges, 0).into_iter().enumerate().filter(|(node, _)| !settles(*node));
        let shortest = stuck.filter_map(|(_, distance)| distance).min();
        outcomes[usize::from(shortest.is_some())] += 1;
        let report = check(&walker(edges.clone())).threads(1 + seed as usize % 3).run();
        let verdict = if shortest.is_some() { Verdict::Violated } else { Verdict::Verified };
        assert_eq!((report.verdict, report.property("done").steps), (verdict, shortest), "{edges:?}: {report}");
    }
    assert!(outcomes.iter().all(|count| *count >= 10), "{outcomes:?}");
}

#[test]
fn a_client_that_retries_forever_is_reported_with_its_run() {
    // The server grants the first request that it sees, and rejects all others. A rejected client asks again.
    let server = || {
        Toy::new().on_message(|it, from, _| {
            if it.state.is_empty() {
                it.state.push(from as u8);
            }
            it.send(from, u8::from(it.state[0] == 1));
        })
    };
    let client = || {
        let client = Toy::new().on_request(|it, _| it.send(0, 0));
        client.on_message(|it, _, granted| {
            if granted == 0 {
                it.send(0, 0)
            }
        })
    };
    for network in [Network::unordered(), Network::fifo()] {
        let system = System::new([server(), client(), client()]).network(network);
        let system = system.script(1, Script::at_any_time([0])).script(2, Script::at_any_time([0]));
        let report = check(&system.finally("served").that(processes(|_| true))).violates("served", 2);
        let trace = report.property("served").trace.as_ref().unwrap();
        assert!(trace.state.contains("livelock: no quiescent state is reachable"), "{report}");
    }
}

#[test]
fn a_run_that_leaves_a_constraint_or_a_limit_is_no_livelock() {
    let system = walker(vec![vec![1, 2], vec![], vec![3], vec![2]]);
    check(&system).violates("done", 1);
    assert_eq!(check(&system).max_steps(1).run().limit, Some(Limit::Depth));
    check(&system.explore_while("not 3").that(processes(|all| all.states().all(|(_, node)| *node != [3])))).verified();
}
