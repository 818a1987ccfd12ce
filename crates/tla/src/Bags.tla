---- MODULE Bags ----
\* The interface of the standard module. A bag maps each of its elements to a positive count.
EXTENDS TLC
LOCAL INSTANCE Naturals

LOCAL Total(counts) ==
    LET of[keys \in SUBSET DOMAIN counts] ==
            IF keys = {} THEN 0 ELSE LET key == CHOOSE any \in keys : TRUE IN counts[key] + of[keys \ {key}]
    IN of[DOMAIN counts]
LOCAL Counting(items, Count(_)) == [item \in {any \in items : Count(any) > 0} |-> Count(item)]

EmptyBag == <<>>
BagToSet(bag) == DOMAIN bag
SetToBag(items) == Counting(items, LAMBDA item : 1)
IsABag(bag) == \A item \in DOMAIN bag : bag[item] \in Nat \ {0}
BagIn(item, bag) == item \in DOMAIN bag
CopiesIn(item, bag) == IF item \in DOMAIN bag THEN bag[item] ELSE 0
BagCardinality(bag) == Total(bag)
a (+) b == Counting(DOMAIN a \cup DOMAIN b, LAMBDA item : CopiesIn(item, a) + CopiesIn(item, b))
a (-) b == Counting(DOMAIN a, LAMBDA item : a[item] - CopiesIn(item, b))
a \sqsubseteq b == a (-) b = EmptyBag
BagUnion(bags) ==
    Counting(UNION {DOMAIN bag : bag \in bags}, LAMBDA item : Total([bag \in bags |-> CopiesIn(item, bag)]))
SubBag(bag) == {bag (-) removed : removed \in [DOMAIN bag -> UNION {0 .. bag[item] : item \in DOMAIN bag}]}
BagOfAll(Map(_), bag) ==
    Counting({Map(item) : item \in DOMAIN bag},
             LAMBDA image : Total([item \in DOMAIN bag |-> IF Map(item) = image THEN bag[item] ELSE 0]))
====
