/** Our code and the checks agree at each checkpoint of steps 7c to 7e. */
import { testCheckpoints } from './checkpoints.ts'

testCheckpoints('7c', '7d', '7e')
