// No algorithm: what is compiled where `SYNOD_MUTATED` names none.

use ::synod_models::Case;

fn systems() -> Vec<Case> {
    Vec::new()
}
