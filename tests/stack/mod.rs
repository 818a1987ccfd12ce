//! Compositions: a layer on a module, two layers, an actor over links. The systems are small enough to count their
//! states by hand.

mod backlog;
mod both;
mod cells;
mod clock;
mod fifo;
mod linked;
mod many;
mod misuse;
mod parts;
mod roles;
mod stamping;
mod steps;
mod toy_layer;
mod views;
