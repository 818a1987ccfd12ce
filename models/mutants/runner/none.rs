// No algorithm: what is compiled where `SYNOD_MUTATED` names none.

fn algorithms() -> Vec<::synod_testkit::Algorithm> {
    Vec::new()
}
