//! stateright models in the engine: the same states and steps, except where stateright's hash conflates states.

mod adapter;
mod any_model;
mod arbitrary;
mod boundary;
mod crashes;
mod differential;
mod eventually;
mod hash;
mod history;
mod links;
mod local;
mod model_determinism;
mod networks;
mod properties;
mod puppet;
mod selection;
mod symmetry;
mod traces;
