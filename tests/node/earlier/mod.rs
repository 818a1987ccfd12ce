//! Nodes of earlier releases as peers. `tests/replica/earlier` opens what they have stored.

mod wire;
