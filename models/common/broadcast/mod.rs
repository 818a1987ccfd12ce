//! The properties and specification of broadcast, which the models of other families use too.

pub mod delivery;

pub use synod_problems::broadcast::{
    BroadcastActor as Broadcasting, Deliveries, Messages, Order, Payload, RelayActor as Relaying, Sequence, agreement,
    agreement_eventually, atomic_system as in_total_order, causal_system as ordered_system,
    delivery_eventually as everything_arrives_eventually, fifo_order, script as broadcasting, system,
    total_order_system as totally_ordered_system, uniform_agreement, uniform_agreement_eventually, validity,
    validity_eventually,
};
