package dev.stator.model.admin;

/**
 * A call of an operator. The record's name is the operation's, and its components are the members
 * in JSON, with a capital letter. So the names are released, and so is their order.
 *
 * <p>A member is required unless it is an {@code Optional} or has a {@link
 * dev.stator.generator.Default}. The tools also ask servers of earlier releases, so a member that
 * is added later is one of these.
 *
 * @param <A> the record of the answer
 */
public sealed interface OperatorCall<A>
        permits NodeCall,
                GroupCall,
                RegionCall,
                ScrubCall,
                MonitorCall,
                CapacityCall,
                ArchiveCall,
                JobCall,
                LinkCall,
                PolicyCall,
                ReplicationCall,
                TestCall,
                ControlCall {}
