//! Checks a FIFO queue with unique elements in O(n log n) time.
//!
//! Its history is linearizable unless an element is invented, is dequeued twice or before it is enqueued, overtakes an
//! earlier one, or a dequeue finds the queue empty although some element is in it throughout.

use super::graph::Found;
use super::intervals::Maxima;
use super::operation::{Action, History, NEVER};
use super::value::Value;
use super::witness::{Anomaly, Witness};
use std::collections::HashMap;

struct Element {
    enqueue: usize,
    dequeue: Option<usize>,
}

/// Returns `None` if the group is no such queue. Without `in_real_time`, looks only for invented and repeated elements.
pub fn check(history: &History, group: &[usize], in_real_time: bool) -> Option<Found> {
    let at = |index: usize| &history.operations[index];
    let (mut elements, mut by_value, mut dequeues) = (Vec::new(), HashMap::new(), Vec::new());
    for index in group {
        let ([access], Value::Nil) = (&at(*index).accesses[..], &history.initial) else { return None };
        match &access.action {
            Action::Enqueue(value) if by_value.insert(value, elements.len()).is_none() => {
                elements.push(Element { enqueue: *index, dequeue: None });
            }
            Action::Dequeue => dequeues.push(*index),
            _ => return None,
        }
    }
    let violation = |anomaly, concerned: Vec<usize>| Some(Found::Violation(Witness::new(anomaly, concerned)));
    let (mut unknown, mut empty) = (Vec::new(), Vec::new());
    for index in dequeues {
        match at(index).results.first() {
            None => unknown.push(index),
            Some(Value::Nil) => empty.push(index),
            Some(value) => {
                let Some(element) = by_value.get(value) else { return violation(Some(Anomaly::Garbage), vec![index]) };
                let Element { enqueue, dequeue } = &mut elements[*element];
                if let Some(other) = dequeue.replace(index) {
                    return violation(Some(Anomaly::Duplicate), vec![*enqueue, other, index]);
                }
                if in_real_time && at(index).answered < at(*enqueue).called {
                    return violation(None, vec![*enqueue, index]);
                }
            }
        }
    }
    if !in_real_time {
        return None;
    }
    // The dequeues with unknown outcomes take the elements that have waited longest.
    elements.sort_by_key(|element| at(element.enqueue).answered);
    let left = elements.iter_mut().filter(|element| element.dequeue.is_none());
    left.zip(unknown).for_each(|(element, dequeue)| element.dequeue = Some(dequeue));

    // An element is certainly in the queue from the response to its enqueue until the invocation of its dequeue.
    let leaves = |element: &Element| element.dequeue.map_or(NEVER, |dequeue| at(dequeue).called);
    let stays = Maxima::new((0..).zip(&elements).map(|(number, one)| (at(one.enqueue).answered, leaves(one), number)));
    let operations = |number: usize| elements[number].dequeue.into_iter().chain([elements[number].enqueue]);
    for (number, element) in elements.iter().enumerate() {
        if let Some((until, earlier)) = stays.before(at(element.enqueue).called)
            && element.dequeue.is_some_and(|dequeue| at(dequeue).answered < until)
        {
            return violation(None, operations(earlier).chain(operations(number)).collect());
        }
    }
    for index in empty {
        let (mut time, mut concerned) = (at(index).called, vec![index]);
        while let Some((until, number)) = stays.before(time).filter(|(until, _)| *until > time) {
            concerned.extend(operations(number));
            if until > at(index).answered {
                return violation(None, concerned);
            }
            time = until;
        }
    }
    Some(Found::Order)
}
