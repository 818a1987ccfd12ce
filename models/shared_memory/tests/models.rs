//! Model-checks each algorithm of the family, and checks its conformance to its specification.

fn main() {
    synod_models_harness::main(synod_models_shared_memory::algorithms());
}
