// The JSON of the operators' calls, as far as the console reads it.

interface ClusterNode {
  Name: string;
  Zone: string;
  Rack?: string;
  State: string;
  Roles: string[];
  Answers: boolean;
  Replicas: number;
  Leads: number;
  WholeReplicas?: number;
  DamagedReplicas?: number;
  FreeBytes?: number;
  DiskBytes?: number;
  LoadPercent?: number;
}

interface OperatorAnswers {
  ListNodes: { Nodes: ClusterNode[]; HeardBy?: string };
}
