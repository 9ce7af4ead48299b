------------------------------- MODULE Owners -------------------------------
(* The owners of the models' ballots. With two alternating owners, two leaders can supersede     *)
(* each other repeatedly; with three, all members can.                                           *)
EXTENDS Naturals

InTurnOfTwo(b) == ((b - 1) % 2) + 1
InTurnOfThree(b) == ((b - 1) % 3) + 1
=============================================================================
