// Tests with an account each: go test, with stator on the PATH.
package sessions

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"os/exec"
	"sync/atomic"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
)

var server struct{ Endpoint string }
var accounts atomic.Int64

// TestMain starts one server, which ends when its standard input is closed.
func TestMain(m *testing.M) {
	start := exec.Command("stator", "start", "--in-memory", "--port=0", "--json", "--stop-on-eof",
		"--seed=seed", "--seed-each-account")
	start.Stderr = os.Stderr
	input, err := start.StdinPipe()
	check(err)
	output, err := start.StdoutPipe()
	check(err)
	check(start.Start())
	check(json.NewDecoder(output).Decode(&server))
	m.Run()
	check(input.Close())
	check(start.Wait())
}

// newClient returns a client of a new account, which is dropped when the test ends.
func newClient(t *testing.T) *dynamodb.Client {
	key := fmt.Sprintf("%012d", accounts.Add(1))
	t.Cleanup(func() {
		drop, err := http.NewRequest("POST", server.Endpoint, nil)
		check(err)
		drop.Header.Set("X-Amz-Target", "StatorAdmin_20261221.DropAccount")
		drop.Header.Set("X-Stator-Access-Key", key)
		response, err := http.DefaultClient.Do(drop)
		check(err)
		defer response.Body.Close()
		if body, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
			t.Errorf("DropAccount: %s", body)
		}
	})
	return dynamodb.New(dynamodb.Options{
		Region:           "us-east-1",
		Credentials:      credentials.NewStaticCredentialsProvider(key, "any", ""),
		EndpointResolver: dynamodb.EndpointResolverFromURL(server.Endpoint),
	})
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func TestNoTestSeesAnother(t *testing.T) {
	for _, id := range []string{"a", "b", "c"} {
		item := map[string]types.AttributeValue{"id": &types.AttributeValueMemberS{Value: id}}
		t.Run(id, func(t *testing.T) {
			t.Parallel()
			client, table := newClient(t), aws.String("sessions")
			if _, err := client.PutItem(context.Background(), &dynamodb.PutItemInput{TableName: table, Item: item}); err != nil {
				t.Fatal(err)
			}
			page, err := client.Scan(context.Background(), &dynamodb.ScanInput{TableName: table})
			if err != nil || page.Count != 2 {
				t.Fatalf("expected the seed's item and this test's: %v, %v", page, err)
			}
		})
	}
}
