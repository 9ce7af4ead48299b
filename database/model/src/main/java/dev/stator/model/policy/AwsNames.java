package dev.stator.model.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Names from the Service Authorization Reference, and from the IAM user guide's list of global
 * condition keys, as of September 2026.
 */
final class AwsNames {
    static final List<String> ACTIONS =
            concat(
                    named(
                            "dynamodb:",
"""
AssociateTableReplica BatchGetItem BatchWriteItem ConditionCheckItem CreateBackup CreateGlobalTable
CreateGlobalTableWitness CreateTable CreateTableReplica DeleteBackup DeleteGlobalTableWitness
DeleteItem DeleteResourcePolicy DeleteTable DeleteTableReplica DescribeBackup
DescribeContinuousBackups DescribeContributorInsights DescribeEndpoints DescribeExport
DescribeGlobalTable DescribeGlobalTableSettings DescribeImport DescribeKinesisStreamingDestination
DescribeLimits DescribeReservedCapacity DescribeReservedCapacityOfferings DescribeStream
DescribeTable DescribeTableReplicaAutoScaling DescribeTimeToLive DisableKinesisStreamingDestination
EnableKinesisStreamingDestination ExportTableToPointInTime GetAbacStatus GetItem GetRecords
GetResourcePolicy GetShardIterator ImportTable InjectError ListBackups ListContributorInsights
ListExports ListGlobalTables ListImports ListStreams ListTables ListTagsOfResource PartiQLDelete
PartiQLInsert PartiQLSelect PartiQLUpdate PurchaseReservedCapacityOfferings PutItem
PutResourcePolicy Query ReadDataForReplication ReplicateSettings RestoreTableFromAwsBackup
RestoreTableFromBackup RestoreTableToPointInTime Scan SearchVectors StartAwsBackupJob TagResource
UntagResource UpdateAbacStatus UpdateContinuousBackups UpdateContributorInsights UpdateGlobalTable
UpdateGlobalTableSettings UpdateGlobalTableVersion UpdateItem UpdateKinesisStreamingDestination
UpdateTable UpdateTableReplicaAutoScaling UpdateTimeToLive WriteDataForReplication
"""),
                    named(
                            "lambda:",
"""
AddLayerVersionPermission AddPermission CheckpointDurableExecution ConnectMicrovm CreateAlias
CreateCapacityProvider CreateCodeSigningConfig CreateEventSourceMapping CreateFunction
CreateFunctionUrlConfig CreateMicrovmAuthToken CreateMicrovmImage CreateMicrovmShellAuthToken
CreateNetworkConnector DeleteAlias DeleteCapacityProvider DeleteCodeSigningConfig
DeleteEventSourceMapping DeleteFunction DeleteFunctionCodeSigningConfig DeleteFunctionConcurrency
DeleteFunctionEventInvokeConfig DeleteFunctionUrlConfig DeleteLayerVersion DeleteMicrovmImage
DeleteMicrovmImageVersion DeleteNetworkConnector DeleteProvisionedConcurrencyConfig
DeleteResourcePolicy DisableReplication EnableReplication GetAccountSettings GetAlias
GetCapacityProvider GetCodeSigningConfig GetDurableExecution GetDurableExecutionHistory
GetDurableExecutionState GetEventSourceMapping GetFunction GetFunctionCodeSigningConfig
GetFunctionConcurrency GetFunctionConfiguration GetFunctionEventInvokeConfig
GetFunctionRecursionConfig GetFunctionScalingConfig GetFunctionUrlConfig GetLayerVersion
GetLayerVersionPolicy GetMicrovm GetMicrovmImage GetMicrovmImageBuild GetMicrovmImageVersion
GetNetworkConnector GetPolicy GetProvisionedConcurrencyConfig GetResourcePolicy
GetRuntimeManagementConfig InvokeAsync InvokeFunction InvokeFunctionUrl ListAliases
ListCapacityProviders ListCodeSigningConfigs ListDurableExecutionsByFunction ListEventSourceMappings
ListFunctionEventInvokeConfigs ListFunctionUrlConfigs ListFunctionVersionsByCapacityProvider
ListFunctions ListFunctionsByCodeSigningConfig ListLayerVersions ListLayers
ListManagedMicrovmImageVersions ListManagedMicrovmImages ListMicrovmImageBuilds
ListMicrovmImageVersions ListMicrovmImages ListMicrovms ListNetworkConnectors
ListProvisionedConcurrencyConfigs ListTags ListVersionsByFunction PassCapacityProvider
PassNetworkConnector PublishLayerVersion PublishVersion PutFunctionCodeSigningConfig
PutFunctionConcurrency PutFunctionEventInvokeConfig PutFunctionRecursionConfig
PutFunctionScalingConfig PutProvisionedConcurrencyConfig PutResourcePolicy
PutRuntimeManagementConfig RemoveLayerVersionPermission RemovePermission ResumeMicrovm RunMicrovm
SendDurableExecutionCallbackFailure SendDurableExecutionCallbackHeartbeat
SendDurableExecutionCallbackSuccess StopDurableExecution SuspendMicrovm TagResource TerminateMicrovm
UntagResource UpdateAlias UpdateCapacityProvider UpdateCodeSigningConfig UpdateEventSourceMapping
UpdateFunctionCode UpdateFunctionCodeSigningConfig UpdateFunctionConfiguration
UpdateFunctionEventInvokeConfig UpdateFunctionUrlConfig UpdateMicrovmImage UpdateMicrovmImageVersion
UpdateNetworkConnector
"""),
                    named(
                            "s3:",
"""
AbortMultipartUpload AllowVendedLogDeliveryForResource AssociateAccessGrantsIdentityCenter
BypassGovernanceRetention CreateAccessGrant CreateAccessGrantsInstance CreateAccessGrantsLocation
CreateAccessPoint CreateAccessPointForObjectLambda CreateBucket
CreateBucketMetadataTableConfiguration CreateJob CreateMultiRegionAccessPoint CreateStorageLensGroup
DeleteAccessGrant DeleteAccessGrantsInstance DeleteAccessGrantsInstanceResourcePolicy
DeleteAccessGrantsLocation DeleteAccessPoint DeleteAccessPointForObjectLambda
DeleteAccessPointPolicy DeleteAccessPointPolicyForObjectLambda DeleteBucket
DeleteBucketMetadataTableConfiguration DeleteBucketPolicy DeleteBucketWebsite DeleteJobTagging
DeleteMultiRegionAccessPoint DeleteObject DeleteObjectAnnotation DeleteObjectTagging
DeleteObjectVersion DeleteObjectVersionAnnotation DeleteObjectVersionTagging
DeleteStorageLensConfiguration DeleteStorageLensConfigurationTagging DeleteStorageLensGroup
DescribeJob DescribeMultiRegionAccessPointOperation DissociateAccessGrantsIdentityCenter
GetAccelerateConfiguration GetAccessGrant GetAccessGrantsInstance GetAccessGrantsInstanceForPrefix
GetAccessGrantsInstanceResourcePolicy GetAccessGrantsLocation GetAccessPoint
GetAccessPointConfigurationForObjectLambda GetAccessPointForObjectLambda GetAccessPointPolicy
GetAccessPointPolicyForObjectLambda GetAccessPointPolicyStatus
GetAccessPointPolicyStatusForObjectLambda GetAccountPublicAccessBlock GetAnalyticsConfiguration
GetBucketAbac GetBucketAcl GetBucketCORS GetBucketLocation GetBucketLogging
GetBucketMetadataTableConfiguration GetBucketNotification GetBucketObjectLockConfiguration
GetBucketOwnershipControls GetBucketPolicy GetBucketPolicyStatus GetBucketPublicAccessBlock
GetBucketRequestPayment GetBucketTagging GetBucketVersioning GetBucketWebsite GetDataAccess
GetEncryptionConfiguration GetIntelligentTieringConfiguration GetInventoryConfiguration
GetJobTagging GetLifecycleConfiguration GetMetricsConfiguration GetMultiRegionAccessPoint
GetMultiRegionAccessPointPolicy GetMultiRegionAccessPointPolicyStatus
GetMultiRegionAccessPointRoutes GetObject GetObjectAcl GetObjectAnnotation GetObjectAttributes
GetObjectLegalHold GetObjectRetention GetObjectTagging GetObjectTorrent GetObjectVersion
GetObjectVersionAcl GetObjectVersionAnnotation GetObjectVersionAnnotationForReplication
GetObjectVersionAttributes GetObjectVersionForReplication GetObjectVersionTagging
GetObjectVersionTorrent GetReplicationConfiguration GetStorageLensConfiguration
GetStorageLensConfigurationTagging GetStorageLensDashboard GetStorageLensGroup InitiateReplication
ListAccessGrants ListAccessGrantsInstances ListAccessGrantsLocations ListAccessPoints
ListAccessPointsForObjectLambda ListAllMyBuckets ListBucket ListBucketMultipartUploads
ListBucketVersions ListCallerAccessGrants ListJobs ListMultiRegionAccessPoints
ListMultipartUploadParts ListObjectAnnotations ListObjectVersionAnnotations
ListStorageLensConfigurations ListStorageLensGroups ListTagsForResource
ObjectOwnerOverrideToBucketOwner PauseReplication PutAccelerateConfiguration
PutAccessGrantsInstanceResourcePolicy PutAccessPointConfigurationForObjectLambda
PutAccessPointPolicy PutAccessPointPolicyForObjectLambda PutAccessPointPublicAccessBlock
PutAccountPublicAccessBlock PutAnalyticsConfiguration PutBucketAbac PutBucketAcl PutBucketCORS
PutBucketLogging PutBucketNotification PutBucketObjectLockConfiguration PutBucketOwnershipControls
PutBucketPolicy PutBucketPublicAccessBlock PutBucketRequestPayment PutBucketTagging
PutBucketVersioning PutBucketWebsite PutEncryptionConfiguration PutIntelligentTieringConfiguration
PutInventoryConfiguration PutJobTagging PutLifecycleConfiguration PutMetricsConfiguration
PutMultiRegionAccessPointPolicy PutObject PutObjectAcl PutObjectAnnotation PutObjectLegalHold
PutObjectRetention PutObjectTagging PutObjectVersionAcl PutObjectVersionAnnotation
PutObjectVersionTagging PutReplicationConfiguration PutStorageLensConfiguration
PutStorageLensConfigurationTagging ReplicateDelete ReplicateObject ReplicateObjectAnnotation
ReplicateTags RestoreObject SubmitMultiRegionAccessPointRoutes TagResource UntagResource
UpdateAccessGrantsLocation UpdateBucketMetadataAnnotationTableConfiguration
UpdateBucketMetadataInventoryTableConfiguration UpdateBucketMetadataJournalTableConfiguration
UpdateJobPriority UpdateJobStatus UpdateObjectEncryption UpdateStorageLensGroup
"""),
                    named(
                            "sqs:",
"""
AddPermission CancelMessageMoveTask ChangeMessageVisibility CreateQueue DeleteMessage DeleteQueue
GetQueueAttributes GetQueueUrl ListDeadLetterSourceQueues ListMessageMoveTasks ListQueueTags
ListQueues PurgeQueue ReceiveMessage RemovePermission SendMessage SetQueueAttributes
StartMessageMoveTask TagQueue UntagQueue
"""),
                    named(
                            "sts:",
"""
AssumeRole AssumeRoleWithSAML AssumeRoleWithWebIdentity AssumeRoot DecodeAuthorizationMessage
GetAccessKeyInfo GetCallerIdentity GetDelegatedAccessToken GetFederationToken GetServiceBearerToken
GetSessionToken GetWebIdentityToken SetContext SetSourceIdentity TagGetWebIdentityToken TagSession
"""));

    /** The actions that the policy of a table or a stream cannot have. */
    static final List<String> NOT_OF_TABLES =
            concat(
                    named(
                            "dynamodb:",
"""
DescribeEndpoints DescribeGlobalTable DescribeGlobalTableSettings DescribeLimits
DescribeReservedCapacity DescribeReservedCapacityOfferings GetAbacStatus InjectError ListBackups
ListGlobalTables ListStreams ListTables PurchaseReservedCapacityOfferings RestoreTableFromBackup
UpdateAbacStatus
"""));

    /** A name that ends in a slash is followed by a tag's key. */
    static final List<String> CONDITION_KEYS =
            concat(
                    named(
                            "aws:",
"""
AssumedRoot CalledVia CalledViaAWSMCP CalledViaFirst CalledViaLast ChatbotSourceArn CurrentTime
Ec2InstanceSourcePrivateIPv4 Ec2InstanceSourceVpc EpochTime FederatedProvider IsMcpServiceAction
MultiFactorAuthAge MultiFactorAuthPresent PrincipalAccount PrincipalArn PrincipalIsAWSService
PrincipalOrgID PrincipalOrgPaths PrincipalServiceName PrincipalServiceNamesList PrincipalTag/
PrincipalType RequestTag/ RequestedRegion ResourceAccount ResourceOrgID ResourceOrgPaths
ResourceTag/ SecureTransport SourceAccount SourceArn SourceIdentity SourceIp SourceOrgID
SourceOrgPaths SourceOwner SourceVpc SourceVpcArn SourceVpce TagKeys TokenIssueTime UserAgent
ViaAWSMCPService ViaAWSService VpcSourceIp VpceAccount VpceOrgID VpceOrgPaths referer userid
username
"""),
                    named(
                            "dynamodb:",
"""
Attributes EnclosingOperation FirstPartitionKeyValues FisActionId FisTargetArns
FourthPartitionKeyValues FullTableScan LeadingKeys ReturnConsumedCapacity ReturnValues
SecondPartitionKeyValues Select ThirdPartitionKeyValues
"""),
                    named(
                            "lambda:",
"""
CodeSigningConfigArn EventSourceToken FunctionArn FunctionUrlAuthType InvokedViaFunctionUrl Layer
Principal SecurityGroupIds SourceFunctionArn SubnetIds VpcIds
"""),
                    named(
                            "s3:",
"""
AccessGrantScope AccessGrantsInstanceArn AccessGrantsLocationScope AccessPointNetworkOrigin
AccessPointTag/ BucketTag/ DataAccessPointAccount DataAccessPointArn ExistingJobOperation
ExistingJobPriority ExistingObjectTag/ InventoryAccessibleOptionalFields JobSuspendedCause
ObjectCreationOperation RequestJobOperation RequestJobPriority RequestObjectTag/
RequestObjectTagKeys ResourceAccount TlsVersion annotation-prefix authType delimiter
deliverySourceArn destinationRegion if-match if-none-match isReplicationPauseRequest
locationconstraint logType max-annotation-results max-keys object-lock-event-hold
object-lock-event-hold-duration-days object-lock-legal-hold object-lock-mode
object-lock-remaining-retention-days object-lock-retain-until-date prefix resourceArnBeingAuthorized
signatureAge signatureversion versionid x-amz-acl x-amz-bucket-namespace x-amz-content-sha256
x-amz-copy-source x-amz-grant-full-control x-amz-grant-read x-amz-grant-read-acp x-amz-grant-write
x-amz-grant-write-acp x-amz-metadata-directive x-amz-object-annotation-directive
x-amz-object-if-match x-amz-object-ownership x-amz-server-side-encryption
x-amz-server-side-encryption-aws-kms-key-id x-amz-server-side-encryption-customer-algorithm
x-amz-storage-class x-amz-website-redirect-location
"""),
                    named(
                            "sts:",
"""
AWSServiceName DurationSeconds ExternalId IdentityTokenAudience RequestContext/
RequestContextProviders RoleAuthorizedByIdp RoleSessionName SigningAlgorithm SourceIdentity
TaskPolicyArn TransitiveTagKeys
"""));

    /** Other AWS services, whose prefixes look like misspellings of Stator's. */
    static final List<String> SIMILAR_SERVICES = List.of("ses", "sms", "sns", "states", "ts");

    private AwsNames() {}

    private static List<String> named(String prefix, String words) {
        return Stream.of(words.strip().split("\\s+", -1)).map(word -> prefix + word).toList();
    }

    @SafeVarargs
    private static List<String> concat(List<String>... lists) {
        List<String> all = new ArrayList<>();
        for (List<String> list : lists) {
            all.addAll(list);
        }
        return List.copyOf(all);
    }
}
