/// Explores Raft with three servers, at most one of them crashed at a time, up to `depth` because terms are unbounded.
/// A crashed server forgets its vote, so two leaders are possible. Synod's checker would stop at that violation, so
/// "Election Safety" is not checked.
pub fn explore(depth: usize, explorer: crate::Explorer) -> crate::Found {
    let network = Network::new_unordered_nonduplicating([]);
    let configuration = RaftModelCfg { server_count: 3, network };
    let mut model = configuration.into_model();
    model.properties.retain(|property| property.name != "Election Safety");
    let properties = ["Election Liveness", "Log Liveness", "State Machine Safety"];
    crate::explore_down_to(model, depth, properties, explorer)
}
